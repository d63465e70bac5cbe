/** The default admin port is the gRPC port plus this offset: 7701 and 8091. */
export const ADMIN_PORT_OFFSET = 390
