/** @deprecated The types of `levelRequest` and `levelReply` in transport/peer-messages.ts. */
export const LevelMessage = { request: 130, reply: 131 } as const
