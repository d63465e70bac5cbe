import * as $protobuf from "protobufjs";

/** Namespace basekv. */
export namespace basekv {

    /** Namespace v1. */
    namespace v1 {

        /**
         * Properties of an AdminRequest.
         * @deprecated Use basekv.v1.AdminRequest.$Properties instead.
         */
        interface IAdminRequest extends basekv.v1.AdminRequest.$Properties {
        }

        /** Represents an AdminRequest. */
        class AdminRequest {

            /**
             * Constructs a new AdminRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.AdminRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** AdminRequest method. */
            method: string;

            /** AdminRequest path. */
            path: string;

            /** AdminRequest body. */
            body: Uint8Array;

            /**
             * Encodes the specified AdminRequest message. Does not implicitly {@link basekv.v1.AdminRequest.verify|verify} messages.
             * @param message AdminRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.AdminRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AdminRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.AdminRequest & basekv.v1.AdminRequest.$Shape} AdminRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.AdminRequest & basekv.v1.AdminRequest.$Shape;
        }

        namespace AdminRequest {

            /** Properties of an AdminRequest. */
            interface $Properties {

                /** AdminRequest method */
                method?: (string|null);

                /** AdminRequest path */
                path?: (string|null);

                /** AdminRequest body */
                body?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an AdminRequest. */
            type $Shape = basekv.v1.AdminRequest.$Properties;
        }

        /**
         * Properties of an AdminReply.
         * @deprecated Use basekv.v1.AdminReply.$Properties instead.
         */
        interface IAdminReply extends basekv.v1.AdminReply.$Properties {
        }

        /** Represents an AdminReply. */
        class AdminReply {

            /**
             * Constructs a new AdminReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.AdminReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** AdminReply status. */
            status: number;

            /** AdminReply body. */
            body: Uint8Array;

            /**
             * Encodes the specified AdminReply message. Does not implicitly {@link basekv.v1.AdminReply.verify|verify} messages.
             * @param message AdminReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.AdminReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AdminReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.AdminReply & basekv.v1.AdminReply.$Shape} AdminReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.AdminReply & basekv.v1.AdminReply.$Shape;
        }

        namespace AdminReply {

            /** Properties of an AdminReply. */
            interface $Properties {

                /** AdminReply status */
                status?: (number|null);

                /** AdminReply body */
                body?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an AdminReply. */
            type $Shape = basekv.v1.AdminReply.$Properties;
        }

        /**
         * Properties of a BackupPlanRequest.
         * @deprecated Use basekv.v1.BackupPlanRequest.$Properties instead.
         */
        interface IBackupPlanRequest extends basekv.v1.BackupPlanRequest.$Properties {
        }

        /** Represents a BackupPlanRequest. */
        class BackupPlanRequest {

            /**
             * Constructs a new BackupPlanRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.BackupPlanRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified BackupPlanRequest message. Does not implicitly {@link basekv.v1.BackupPlanRequest.verify|verify} messages.
             * @param message BackupPlanRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.BackupPlanRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BackupPlanRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.BackupPlanRequest & basekv.v1.BackupPlanRequest.$Shape} BackupPlanRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.BackupPlanRequest & basekv.v1.BackupPlanRequest.$Shape;
        }

        namespace BackupPlanRequest {

            /** Properties of a BackupPlanRequest. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BackupPlanRequest. */
            type $Shape = basekv.v1.BackupPlanRequest.$Properties;
        }

        /**
         * Properties of a BackupPlanReply.
         * @deprecated Use basekv.v1.BackupPlanReply.$Properties instead.
         */
        interface IBackupPlanReply extends basekv.v1.BackupPlanReply.$Properties {
        }

        /** Represents a BackupPlanReply. */
        class BackupPlanReply {

            /**
             * Constructs a new BackupPlanReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.BackupPlanReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BackupPlanReply cluster. */
            cluster: string;

            /** BackupPlanReply version. */
            version: string;

            /** BackupPlanReply address. */
            address: string;

            /** BackupPlanReply services. */
            services: string[];

            /** BackupPlanReply leaders. */
            leaders: string[];

            /** BackupPlanReply overrides. */
            overrides: { [k: string]: Uint8Array };

            /**
             * Encodes the specified BackupPlanReply message. Does not implicitly {@link basekv.v1.BackupPlanReply.verify|verify} messages.
             * @param message BackupPlanReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.BackupPlanReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BackupPlanReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.BackupPlanReply & basekv.v1.BackupPlanReply.$Shape} BackupPlanReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.BackupPlanReply & basekv.v1.BackupPlanReply.$Shape;
        }

        namespace BackupPlanReply {

            /** Properties of a BackupPlanReply. */
            interface $Properties {

                /** BackupPlanReply cluster */
                cluster?: (string|null);

                /** BackupPlanReply version */
                version?: (string|null);

                /** BackupPlanReply address */
                address?: (string|null);

                /** BackupPlanReply services */
                services?: (string[]|null);

                /** BackupPlanReply leaders */
                leaders?: (string[]|null);

                /** BackupPlanReply overrides */
                overrides?: ({ [k: string]: Uint8Array }|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BackupPlanReply. */
            type $Shape = basekv.v1.BackupPlanReply.$Properties;
        }

        /**
         * Properties of a BackupHoldRequest.
         * @deprecated Use basekv.v1.BackupHoldRequest.$Properties instead.
         */
        interface IBackupHoldRequest extends basekv.v1.BackupHoldRequest.$Properties {
        }

        /** Represents a BackupHoldRequest. */
        class BackupHoldRequest {

            /**
             * Constructs a new BackupHoldRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.BackupHoldRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BackupHoldRequest session. */
            session: string;

            /** BackupHoldRequest holdMs. */
            holdMs: number;

            /** BackupHoldRequest services. */
            services: string[];

            /**
             * Encodes the specified BackupHoldRequest message. Does not implicitly {@link basekv.v1.BackupHoldRequest.verify|verify} messages.
             * @param message BackupHoldRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.BackupHoldRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BackupHoldRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.BackupHoldRequest & basekv.v1.BackupHoldRequest.$Shape} BackupHoldRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.BackupHoldRequest & basekv.v1.BackupHoldRequest.$Shape;
        }

        namespace BackupHoldRequest {

            /** Properties of a BackupHoldRequest. */
            interface $Properties {

                /** BackupHoldRequest session */
                session?: (string|null);

                /** BackupHoldRequest holdMs */
                holdMs?: (number|null);

                /** BackupHoldRequest services */
                services?: (string[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BackupHoldRequest. */
            type $Shape = basekv.v1.BackupHoldRequest.$Properties;
        }

        /**
         * Properties of a BackupHoldReply.
         * @deprecated Use basekv.v1.BackupHoldReply.$Properties instead.
         */
        interface IBackupHoldReply extends basekv.v1.BackupHoldReply.$Properties {
        }

        /** Represents a BackupHoldReply. */
        class BackupHoldReply {

            /**
             * Constructs a new BackupHoldReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.BackupHoldReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BackupHoldReply views. */
            views: basekv.v1.BackupView.$Properties[];

            /**
             * Encodes the specified BackupHoldReply message. Does not implicitly {@link basekv.v1.BackupHoldReply.verify|verify} messages.
             * @param message BackupHoldReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.BackupHoldReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BackupHoldReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.BackupHoldReply & basekv.v1.BackupHoldReply.$Shape} BackupHoldReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.BackupHoldReply & basekv.v1.BackupHoldReply.$Shape;
        }

        namespace BackupHoldReply {

            /** Properties of a BackupHoldReply. */
            interface $Properties {

                /** BackupHoldReply views */
                views?: (basekv.v1.BackupView.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BackupHoldReply. */
            type $Shape = basekv.v1.BackupHoldReply.$Properties;
        }

        /**
         * Properties of a BackupView.
         * @deprecated Use basekv.v1.BackupView.$Properties instead.
         */
        interface IBackupView extends basekv.v1.BackupView.$Properties {
        }

        /** Represents a BackupView. */
        class BackupView {

            /**
             * Constructs a new BackupView.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.BackupView.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BackupView service. */
            service: string;

            /** BackupView rangeId. */
            rangeId: string;

            /** BackupView startKey. */
            startKey: Uint8Array;

            /** BackupView endKey. */
            endKey: Uint8Array;

            /** BackupView dataBytes. */
            dataBytes: number;

            /**
             * Encodes the specified BackupView message. Does not implicitly {@link basekv.v1.BackupView.verify|verify} messages.
             * @param message BackupView message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.BackupView.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BackupView message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.BackupView & basekv.v1.BackupView.$Shape} BackupView
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.BackupView & basekv.v1.BackupView.$Shape;
        }

        namespace BackupView {

            /** Properties of a BackupView. */
            interface $Properties {

                /** BackupView service */
                service?: (string|null);

                /** BackupView rangeId */
                rangeId?: (string|null);

                /** BackupView startKey */
                startKey?: (Uint8Array|null);

                /** BackupView endKey */
                endKey?: (Uint8Array|null);

                /** BackupView dataBytes */
                dataBytes?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BackupView. */
            type $Shape = basekv.v1.BackupView.$Properties;
        }

        /**
         * Properties of a BackupSessionRequest.
         * @deprecated Use basekv.v1.BackupSessionRequest.$Properties instead.
         */
        interface IBackupSessionRequest extends basekv.v1.BackupSessionRequest.$Properties {
        }

        /** Represents a BackupSessionRequest. */
        class BackupSessionRequest {

            /**
             * Constructs a new BackupSessionRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.BackupSessionRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BackupSessionRequest session. */
            session: string;

            /**
             * Encodes the specified BackupSessionRequest message. Does not implicitly {@link basekv.v1.BackupSessionRequest.verify|verify} messages.
             * @param message BackupSessionRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.BackupSessionRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BackupSessionRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.BackupSessionRequest & basekv.v1.BackupSessionRequest.$Shape} BackupSessionRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.BackupSessionRequest & basekv.v1.BackupSessionRequest.$Shape;
        }

        namespace BackupSessionRequest {

            /** Properties of a BackupSessionRequest. */
            interface $Properties {

                /** BackupSessionRequest session */
                session?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BackupSessionRequest. */
            type $Shape = basekv.v1.BackupSessionRequest.$Properties;
        }

        /**
         * Properties of a BackupSessionReply.
         * @deprecated Use basekv.v1.BackupSessionReply.$Properties instead.
         */
        interface IBackupSessionReply extends basekv.v1.BackupSessionReply.$Properties {
        }

        /** Represents a BackupSessionReply. */
        class BackupSessionReply {

            /**
             * Constructs a new BackupSessionReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.BackupSessionReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified BackupSessionReply message. Does not implicitly {@link basekv.v1.BackupSessionReply.verify|verify} messages.
             * @param message BackupSessionReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.BackupSessionReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BackupSessionReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.BackupSessionReply & basekv.v1.BackupSessionReply.$Shape} BackupSessionReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.BackupSessionReply & basekv.v1.BackupSessionReply.$Shape;
        }

        namespace BackupSessionReply {

            /** Properties of a BackupSessionReply. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BackupSessionReply. */
            type $Shape = basekv.v1.BackupSessionReply.$Properties;
        }

        /**
         * Properties of a BackupRecordRequest.
         * @deprecated Use basekv.v1.BackupRecordRequest.$Properties instead.
         */
        interface IBackupRecordRequest extends basekv.v1.BackupRecordRequest.$Properties {
        }

        /** Represents a BackupRecordRequest. */
        class BackupRecordRequest {

            /**
             * Constructs a new BackupRecordRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.BackupRecordRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BackupRecordRequest services. */
            services: string[];

            /**
             * Encodes the specified BackupRecordRequest message. Does not implicitly {@link basekv.v1.BackupRecordRequest.verify|verify} messages.
             * @param message BackupRecordRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.BackupRecordRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BackupRecordRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.BackupRecordRequest & basekv.v1.BackupRecordRequest.$Shape} BackupRecordRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.BackupRecordRequest & basekv.v1.BackupRecordRequest.$Shape;
        }

        namespace BackupRecordRequest {

            /** Properties of a BackupRecordRequest. */
            interface $Properties {

                /** BackupRecordRequest services */
                services?: (string[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BackupRecordRequest. */
            type $Shape = basekv.v1.BackupRecordRequest.$Properties;
        }

        /**
         * Properties of a BackupReadRequest.
         * @deprecated Use basekv.v1.BackupReadRequest.$Properties instead.
         */
        interface IBackupReadRequest extends basekv.v1.BackupReadRequest.$Properties {
        }

        /** Represents a BackupReadRequest. */
        class BackupReadRequest {

            /**
             * Constructs a new BackupReadRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.BackupReadRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BackupReadRequest session. */
            session: string;

            /** BackupReadRequest service. */
            service: string;

            /** BackupReadRequest rangeId. */
            rangeId: string;

            /**
             * Encodes the specified BackupReadRequest message. Does not implicitly {@link basekv.v1.BackupReadRequest.verify|verify} messages.
             * @param message BackupReadRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.BackupReadRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BackupReadRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.BackupReadRequest & basekv.v1.BackupReadRequest.$Shape} BackupReadRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.BackupReadRequest & basekv.v1.BackupReadRequest.$Shape;
        }

        namespace BackupReadRequest {

            /** Properties of a BackupReadRequest. */
            interface $Properties {

                /** BackupReadRequest session */
                session?: (string|null);

                /** BackupReadRequest service */
                service?: (string|null);

                /** BackupReadRequest rangeId */
                rangeId?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BackupReadRequest. */
            type $Shape = basekv.v1.BackupReadRequest.$Properties;
        }

        /**
         * Properties of a HelloRequest.
         * @deprecated Use basekv.v1.HelloRequest.$Properties instead.
         */
        interface IHelloRequest extends basekv.v1.HelloRequest.$Properties {
        }

        /** Represents a HelloRequest. */
        class HelloRequest {

            /**
             * Constructs a new HelloRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.HelloRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** HelloRequest protocolVersion. */
            protocolVersion: number;

            /** HelloRequest clusterName. */
            clusterName: string;

            /** HelloRequest hostId. */
            hostId: string;

            /** HelloRequest node. */
            node: string;

            /** HelloRequest address. */
            address: string;

            /** HelloRequest stores. */
            stores: basekv.v1.HostedStore.$Properties[];

            /** HelloRequest lineage. */
            lineage?: (basekv.v1.Lineage.$Properties|null);

            /** HelloRequest epochs. */
            epochs: { [k: string]: string };

            /** HelloRequest expectedNode. */
            expectedNode: string;

            /** HelloRequest secondCluster. */
            secondCluster?: (basekv.v1.SecondClusterNotice.$Properties|null);

            /**
             * Encodes the specified HelloRequest message. Does not implicitly {@link basekv.v1.HelloRequest.verify|verify} messages.
             * @param message HelloRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.HelloRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a HelloRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.HelloRequest & basekv.v1.HelloRequest.$Shape} HelloRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.HelloRequest & basekv.v1.HelloRequest.$Shape;
        }

        namespace HelloRequest {

            /** Properties of a HelloRequest. */
            interface $Properties {

                /** HelloRequest protocolVersion */
                protocolVersion?: (number|null);

                /** HelloRequest clusterName */
                clusterName?: (string|null);

                /** HelloRequest hostId */
                hostId?: (string|null);

                /** HelloRequest node */
                node?: (string|null);

                /** HelloRequest address */
                address?: (string|null);

                /** HelloRequest stores */
                stores?: (basekv.v1.HostedStore.$Properties[]|null);

                /** HelloRequest lineage */
                lineage?: (basekv.v1.Lineage.$Properties|null);

                /** HelloRequest epochs */
                epochs?: ({ [k: string]: string }|null);

                /** HelloRequest expectedNode */
                expectedNode?: (string|null);

                /** HelloRequest secondCluster */
                secondCluster?: (basekv.v1.SecondClusterNotice.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a HelloRequest. */
            type $Shape = basekv.v1.HelloRequest.$Properties;
        }

        /**
         * Properties of a SecondClusterNotice.
         * @deprecated Use basekv.v1.SecondClusterNotice.$Properties instead.
         */
        interface ISecondClusterNotice extends basekv.v1.SecondClusterNotice.$Properties {
        }

        /** Represents a SecondClusterNotice. */
        class SecondClusterNotice {

            /**
             * Constructs a new SecondClusterNotice.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SecondClusterNotice.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SecondClusterNotice report. */
            report: string;

            /** SecondClusterNotice isToSibling. */
            isToSibling: boolean;

            /**
             * Encodes the specified SecondClusterNotice message. Does not implicitly {@link basekv.v1.SecondClusterNotice.verify|verify} messages.
             * @param message SecondClusterNotice message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SecondClusterNotice.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SecondClusterNotice message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SecondClusterNotice & basekv.v1.SecondClusterNotice.$Shape} SecondClusterNotice
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SecondClusterNotice & basekv.v1.SecondClusterNotice.$Shape;
        }

        namespace SecondClusterNotice {

            /** Properties of a SecondClusterNotice. */
            interface $Properties {

                /** SecondClusterNotice report */
                report?: (string|null);

                /** SecondClusterNotice isToSibling */
                isToSibling?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SecondClusterNotice. */
            type $Shape = basekv.v1.SecondClusterNotice.$Properties;
        }

        /**
         * Properties of a HelloReply.
         * @deprecated Use basekv.v1.HelloReply.$Properties instead.
         */
        interface IHelloReply extends basekv.v1.HelloReply.$Properties {
        }

        /** Represents a HelloReply. */
        class HelloReply {

            /**
             * Constructs a new HelloReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.HelloReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** HelloReply protocolVersion. */
            protocolVersion: number;

            /** HelloReply clusterName. */
            clusterName: string;

            /** HelloReply hostId. */
            hostId: string;

            /** HelloReply node. */
            node: string;

            /** HelloReply address. */
            address: string;

            /** HelloReply stores. */
            stores: basekv.v1.HostedStore.$Properties[];

            /** HelloReply refused. */
            refused: string;

            /** HelloReply lineage. */
            lineage?: (basekv.v1.Lineage.$Properties|null);

            /** HelloReply epochs. */
            epochs: { [k: string]: string };

            /** HelloReply callerIsCopy. */
            callerIsCopy: boolean;

            /** HelloReply answersProbes. */
            answersProbes: boolean;

            /**
             * Encodes the specified HelloReply message. Does not implicitly {@link basekv.v1.HelloReply.verify|verify} messages.
             * @param message HelloReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.HelloReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a HelloReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.HelloReply & basekv.v1.HelloReply.$Shape} HelloReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.HelloReply & basekv.v1.HelloReply.$Shape;
        }

        namespace HelloReply {

            /** Properties of a HelloReply. */
            interface $Properties {

                /** HelloReply protocolVersion */
                protocolVersion?: (number|null);

                /** HelloReply clusterName */
                clusterName?: (string|null);

                /** HelloReply hostId */
                hostId?: (string|null);

                /** HelloReply node */
                node?: (string|null);

                /** HelloReply address */
                address?: (string|null);

                /** HelloReply stores */
                stores?: (basekv.v1.HostedStore.$Properties[]|null);

                /** HelloReply refused */
                refused?: (string|null);

                /** HelloReply lineage */
                lineage?: (basekv.v1.Lineage.$Properties|null);

                /** HelloReply epochs */
                epochs?: ({ [k: string]: string }|null);

                /** HelloReply callerIsCopy */
                callerIsCopy?: (boolean|null);

                /** HelloReply answersProbes */
                answersProbes?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a HelloReply. */
            type $Shape = basekv.v1.HelloReply.$Properties;
        }

        /**
         * Properties of a Lineage.
         * @deprecated Use basekv.v1.Lineage.$Properties instead.
         */
        interface ILineage extends basekv.v1.Lineage.$Properties {
        }

        /** Represents a Lineage. */
        class Lineage {

            /**
             * Constructs a new Lineage.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.Lineage.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Lineage starts. */
            starts: number;

            /** Lineage runs. */
            runs: string[];

            /**
             * Encodes the specified Lineage message. Does not implicitly {@link basekv.v1.Lineage.verify|verify} messages.
             * @param message Lineage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.Lineage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Lineage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.Lineage & basekv.v1.Lineage.$Shape} Lineage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.Lineage & basekv.v1.Lineage.$Shape;
        }

        namespace Lineage {

            /** Properties of a Lineage. */
            interface $Properties {

                /** Lineage starts */
                starts?: (number|null);

                /** Lineage runs */
                runs?: (string[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Lineage. */
            type $Shape = basekv.v1.Lineage.$Properties;
        }

        /**
         * Properties of a HostedStore.
         * @deprecated Use basekv.v1.HostedStore.$Properties instead.
         */
        interface IHostedStore extends basekv.v1.HostedStore.$Properties {
        }

        /** Represents a HostedStore. */
        class HostedStore {

            /**
             * Constructs a new HostedStore.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.HostedStore.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** HostedStore id. */
            id: string;

            /** HostedStore name. */
            name: string;

            /** HostedStore epoch. */
            epoch: string;

            /** HostedStore epochConfirmed. */
            epochConfirmed: boolean;

            /** HostedStore renewed. */
            renewed: basekv.v1.RenewedRange.$Properties[];

            /** HostedStore recreations. */
            recreations: Uint8Array[];

            /** HostedStore holdsNoLeases. */
            holdsNoLeases: boolean;

            /**
             * Encodes the specified HostedStore message. Does not implicitly {@link basekv.v1.HostedStore.verify|verify} messages.
             * @param message HostedStore message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.HostedStore.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a HostedStore message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.HostedStore & basekv.v1.HostedStore.$Shape} HostedStore
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.HostedStore & basekv.v1.HostedStore.$Shape;
        }

        namespace HostedStore {

            /** Properties of a HostedStore. */
            interface $Properties {

                /** HostedStore id */
                id?: (string|null);

                /** HostedStore name */
                name?: (string|null);

                /** HostedStore epoch */
                epoch?: (string|null);

                /** HostedStore epochConfirmed */
                epochConfirmed?: (boolean|null);

                /** HostedStore renewed */
                renewed?: (basekv.v1.RenewedRange.$Properties[]|null);

                /** HostedStore recreations */
                recreations?: (Uint8Array[]|null);

                /** HostedStore holdsNoLeases */
                holdsNoLeases?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a HostedStore. */
            type $Shape = basekv.v1.HostedStore.$Properties;
        }

        /**
         * Properties of a RenewedRange.
         * @deprecated Use basekv.v1.RenewedRange.$Properties instead.
         */
        interface IRenewedRange extends basekv.v1.RenewedRange.$Properties {
        }

        /** Represents a RenewedRange. */
        class RenewedRange {

            /**
             * Constructs a new RenewedRange.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.RenewedRange.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RenewedRange range. */
            range: Uint8Array;

            /** RenewedRange generation. */
            generation: number;

            /**
             * Encodes the specified RenewedRange message. Does not implicitly {@link basekv.v1.RenewedRange.verify|verify} messages.
             * @param message RenewedRange message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.RenewedRange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RenewedRange message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.RenewedRange & basekv.v1.RenewedRange.$Shape} RenewedRange
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.RenewedRange & basekv.v1.RenewedRange.$Shape;
        }

        namespace RenewedRange {

            /** Properties of a RenewedRange. */
            interface $Properties {

                /** RenewedRange range */
                range?: (Uint8Array|null);

                /** RenewedRange generation */
                generation?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RenewedRange. */
            type $Shape = basekv.v1.RenewedRange.$Properties;
        }

        /**
         * Properties of a RaftFrame.
         * @deprecated Use basekv.v1.RaftFrame.$Properties instead.
         */
        interface IRaftFrame extends basekv.v1.RaftFrame.$Properties {
        }

        /** Represents a RaftFrame. */
        class RaftFrame {

            /**
             * Constructs a new RaftFrame.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.RaftFrame.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RaftFrame isLinkSlow. */
            isLinkSlow: boolean;

            /** RaftFrame packed. */
            packed: Uint8Array;

            /** RaftFrame readsPacked. */
            readsPacked: boolean;

            /** RaftFrame servesControl. */
            servesControl: boolean;

            /**
             * Encodes the specified RaftFrame message. Does not implicitly {@link basekv.v1.RaftFrame.verify|verify} messages.
             * @param message RaftFrame message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.RaftFrame.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RaftFrame message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.RaftFrame & basekv.v1.RaftFrame.$Shape} RaftFrame
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.RaftFrame & basekv.v1.RaftFrame.$Shape;
        }

        namespace RaftFrame {

            /** Properties of a RaftFrame. */
            interface $Properties {

                /** RaftFrame isLinkSlow */
                isLinkSlow?: (boolean|null);

                /** RaftFrame packed */
                packed?: (Uint8Array|null);

                /** RaftFrame readsPacked */
                readsPacked?: (boolean|null);

                /** RaftFrame servesControl */
                servesControl?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RaftFrame. */
            type $Shape = basekv.v1.RaftFrame.$Properties;
        }

        /**
         * Properties of a ProbeRequest.
         * @deprecated Use basekv.v1.ProbeRequest.$Properties instead.
         */
        interface IProbeRequest extends basekv.v1.ProbeRequest.$Properties {
        }

        /** Represents a ProbeRequest. */
        class ProbeRequest {

            /**
             * Constructs a new ProbeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ProbeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ProbeRequest padding. */
            padding: Uint8Array;

            /**
             * Encodes the specified ProbeRequest message. Does not implicitly {@link basekv.v1.ProbeRequest.verify|verify} messages.
             * @param message ProbeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ProbeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ProbeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ProbeRequest & basekv.v1.ProbeRequest.$Shape} ProbeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ProbeRequest & basekv.v1.ProbeRequest.$Shape;
        }

        namespace ProbeRequest {

            /** Properties of a ProbeRequest. */
            interface $Properties {

                /** ProbeRequest padding */
                padding?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ProbeRequest. */
            type $Shape = basekv.v1.ProbeRequest.$Properties;
        }

        /**
         * Properties of a ProbeReply.
         * @deprecated Use basekv.v1.ProbeReply.$Properties instead.
         */
        interface IProbeReply extends basekv.v1.ProbeReply.$Properties {
        }

        /** Represents a ProbeReply. */
        class ProbeReply {

            /**
             * Constructs a new ProbeReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ProbeReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ProbeReply nowMs. */
            nowMs: number;

            /**
             * Encodes the specified ProbeReply message. Does not implicitly {@link basekv.v1.ProbeReply.verify|verify} messages.
             * @param message ProbeReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ProbeReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ProbeReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ProbeReply & basekv.v1.ProbeReply.$Shape} ProbeReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ProbeReply & basekv.v1.ProbeReply.$Shape;
        }

        namespace ProbeReply {

            /** Properties of a ProbeReply. */
            interface $Properties {

                /** ProbeReply nowMs */
                nowMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ProbeReply. */
            type $Shape = basekv.v1.ProbeReply.$Properties;
        }

        /**
         * Properties of a RaftMessage.
         * @deprecated Use basekv.v1.RaftMessage.$Properties instead.
         */
        interface IRaftMessage extends basekv.v1.RaftMessage.$Properties {
        }

        /** Represents a RaftMessage. */
        class RaftMessage {

            /**
             * Constructs a new RaftMessage.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.RaftMessage.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RaftMessage range. */
            range: Uint8Array;

            /** RaftMessage type. */
            type: number;

            /** RaftMessage fromStore. */
            fromStore: Uint8Array;

            /** RaftMessage fromReplica. */
            fromReplica: number;

            /** RaftMessage toStore. */
            toStore: Uint8Array;

            /** RaftMessage toReplica. */
            toReplica: number;

            /** RaftMessage term. */
            term: number;

            /** RaftMessage index. */
            index: number;

            /** RaftMessage logTerm. */
            logTerm: number;

            /** RaftMessage commit. */
            commit: number;

            /** RaftMessage entries. */
            entries: basekv.v1.RaftEntry.$Properties[];

            /** RaftMessage reject. */
            reject: boolean;

            /** RaftMessage hintIndex. */
            hintIndex: number;

            /** RaftMessage hintTerm. */
            hintTerm: number;

            /** RaftMessage round. */
            round: number;

            /** RaftMessage force. */
            force: boolean;

            /** RaftMessage snapshot. */
            snapshot?: (basekv.v1.RaftSnapshot.$Properties|null);

            /** RaftMessage body. */
            body: Uint8Array;

            /**
             * Encodes the specified RaftMessage message. Does not implicitly {@link basekv.v1.RaftMessage.verify|verify} messages.
             * @param message RaftMessage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.RaftMessage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RaftMessage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.RaftMessage & basekv.v1.RaftMessage.$Shape} RaftMessage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.RaftMessage & basekv.v1.RaftMessage.$Shape;
        }

        namespace RaftMessage {

            /** Properties of a RaftMessage. */
            interface $Properties {

                /** RaftMessage range */
                range?: (Uint8Array|null);

                /** RaftMessage type */
                type?: (number|null);

                /** RaftMessage fromStore */
                fromStore?: (Uint8Array|null);

                /** RaftMessage fromReplica */
                fromReplica?: (number|null);

                /** RaftMessage toStore */
                toStore?: (Uint8Array|null);

                /** RaftMessage toReplica */
                toReplica?: (number|null);

                /** RaftMessage term */
                term?: (number|null);

                /** RaftMessage index */
                index?: (number|null);

                /** RaftMessage logTerm */
                logTerm?: (number|null);

                /** RaftMessage commit */
                commit?: (number|null);

                /** RaftMessage entries */
                entries?: (basekv.v1.RaftEntry.$Properties[]|null);

                /** RaftMessage reject */
                reject?: (boolean|null);

                /** RaftMessage hintIndex */
                hintIndex?: (number|null);

                /** RaftMessage hintTerm */
                hintTerm?: (number|null);

                /** RaftMessage round */
                round?: (number|null);

                /** RaftMessage force */
                force?: (boolean|null);

                /** RaftMessage snapshot */
                snapshot?: (basekv.v1.RaftSnapshot.$Properties|null);

                /** RaftMessage body */
                body?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RaftMessage. */
            type $Shape = basekv.v1.RaftMessage.$Properties;
        }

        /**
         * Properties of a RaftEntry.
         * @deprecated Use basekv.v1.RaftEntry.$Properties instead.
         */
        interface IRaftEntry extends basekv.v1.RaftEntry.$Properties {
        }

        /** Represents a RaftEntry. */
        class RaftEntry {

            /**
             * Constructs a new RaftEntry.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.RaftEntry.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RaftEntry term. */
            term: number;

            /** RaftEntry type. */
            type: number;

            /** RaftEntry data. */
            data: Uint8Array;

            /**
             * Encodes the specified RaftEntry message. Does not implicitly {@link basekv.v1.RaftEntry.verify|verify} messages.
             * @param message RaftEntry message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.RaftEntry.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RaftEntry message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.RaftEntry & basekv.v1.RaftEntry.$Shape} RaftEntry
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.RaftEntry & basekv.v1.RaftEntry.$Shape;
        }

        namespace RaftEntry {

            /** Properties of a RaftEntry. */
            interface $Properties {

                /** RaftEntry term */
                term?: (number|null);

                /** RaftEntry type */
                type?: (number|null);

                /** RaftEntry data */
                data?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RaftEntry. */
            type $Shape = basekv.v1.RaftEntry.$Properties;
        }

        /**
         * Properties of a RaftSnapshot.
         * @deprecated Use basekv.v1.RaftSnapshot.$Properties instead.
         */
        interface IRaftSnapshot extends basekv.v1.RaftSnapshot.$Properties {
        }

        /** Represents a RaftSnapshot. */
        class RaftSnapshot {

            /**
             * Constructs a new RaftSnapshot.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.RaftSnapshot.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RaftSnapshot index. */
            index: number;

            /** RaftSnapshot term. */
            term: number;

            /** RaftSnapshot config. */
            config: Uint8Array;

            /** RaftSnapshot sources. */
            sources: basekv.v1.SnapshotSource.$Properties[];

            /** RaftSnapshot sourceIndexMin. */
            sourceIndexMin: number;

            /**
             * Encodes the specified RaftSnapshot message. Does not implicitly {@link basekv.v1.RaftSnapshot.verify|verify} messages.
             * @param message RaftSnapshot message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.RaftSnapshot.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RaftSnapshot message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.RaftSnapshot & basekv.v1.RaftSnapshot.$Shape} RaftSnapshot
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.RaftSnapshot & basekv.v1.RaftSnapshot.$Shape;
        }

        namespace RaftSnapshot {

            /** Properties of a RaftSnapshot. */
            interface $Properties {

                /** RaftSnapshot index */
                index?: (number|null);

                /** RaftSnapshot term */
                term?: (number|null);

                /** RaftSnapshot config */
                config?: (Uint8Array|null);

                /** RaftSnapshot sources */
                sources?: (basekv.v1.SnapshotSource.$Properties[]|null);

                /** RaftSnapshot sourceIndexMin */
                sourceIndexMin?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RaftSnapshot. */
            type $Shape = basekv.v1.RaftSnapshot.$Properties;
        }

        /**
         * Properties of a SnapshotSource.
         * @deprecated Use basekv.v1.SnapshotSource.$Properties instead.
         */
        interface ISnapshotSource extends basekv.v1.SnapshotSource.$Properties {
        }

        /** Represents a SnapshotSource. */
        class SnapshotSource {

            /**
             * Constructs a new SnapshotSource.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SnapshotSource.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SnapshotSource store. */
            store: Uint8Array;

            /** SnapshotSource replica. */
            replica: number;

            /**
             * Encodes the specified SnapshotSource message. Does not implicitly {@link basekv.v1.SnapshotSource.verify|verify} messages.
             * @param message SnapshotSource message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SnapshotSource.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotSource message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SnapshotSource & basekv.v1.SnapshotSource.$Shape} SnapshotSource
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SnapshotSource & basekv.v1.SnapshotSource.$Shape;
        }

        namespace SnapshotSource {

            /** Properties of a SnapshotSource. */
            interface $Properties {

                /** SnapshotSource store */
                store?: (Uint8Array|null);

                /** SnapshotSource replica */
                replica?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SnapshotSource. */
            type $Shape = basekv.v1.SnapshotSource.$Properties;
        }

        /**
         * Properties of a ForwardRequest.
         * @deprecated Use basekv.v1.ForwardRequest.$Properties instead.
         */
        interface IForwardRequest extends basekv.v1.ForwardRequest.$Properties {
        }

        /** Represents a ForwardRequest. */
        class ForwardRequest {

            /**
             * Constructs a new ForwardRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ForwardRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ForwardRequest ops. */
            ops: basekv.v1.ForwardOp.$Properties[];

            /**
             * Encodes the specified ForwardRequest message. Does not implicitly {@link basekv.v1.ForwardRequest.verify|verify} messages.
             * @param message ForwardRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ForwardRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ForwardRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ForwardRequest & basekv.v1.ForwardRequest.$Shape} ForwardRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ForwardRequest & basekv.v1.ForwardRequest.$Shape;
        }

        namespace ForwardRequest {

            /** Properties of a ForwardRequest. */
            interface $Properties {

                /** ForwardRequest ops */
                ops?: (basekv.v1.ForwardOp.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ForwardRequest. */
            type $Shape = basekv.v1.ForwardRequest.$Properties;
        }

        /**
         * Properties of a ForwardOp.
         * @deprecated Use basekv.v1.ForwardOp.$Properties instead.
         */
        interface IForwardOp extends basekv.v1.ForwardOp.$Properties {
        }

        /** Represents a ForwardOp. */
        class ForwardOp {

            /**
             * Constructs a new ForwardOp.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ForwardOp.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ForwardOp id. */
            id: number;

            /** ForwardOp storeName. */
            storeName: string;

            /** ForwardOp key. */
            key: Uint8Array;

            /** ForwardOp write. */
            write: boolean;

            /** ForwardOp kind. */
            kind: number;

            /** ForwardOp consistency. */
            consistency: number;

            /** ForwardOp body. */
            body: Uint8Array;

            /** ForwardOp hops. */
            hops: number;

            /** ForwardOp client. */
            client: Uint8Array;

            /** ForwardOp sequence. */
            sequence: number;

            /** ForwardOp seen. */
            seen: number;

            /** ForwardOp retry. */
            retry: boolean;

            /** ForwardOp maxWaitMs. */
            maxWaitMs: number;

            /** ForwardOp waitedMs. */
            waitedMs: number;

            /**
             * Encodes the specified ForwardOp message. Does not implicitly {@link basekv.v1.ForwardOp.verify|verify} messages.
             * @param message ForwardOp message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ForwardOp.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ForwardOp message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ForwardOp & basekv.v1.ForwardOp.$Shape} ForwardOp
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ForwardOp & basekv.v1.ForwardOp.$Shape;
        }

        namespace ForwardOp {

            /** Properties of a ForwardOp. */
            interface $Properties {

                /** ForwardOp id */
                id?: (number|null);

                /** ForwardOp storeName */
                storeName?: (string|null);

                /** ForwardOp key */
                key?: (Uint8Array|null);

                /** ForwardOp write */
                write?: (boolean|null);

                /** ForwardOp kind */
                kind?: (number|null);

                /** ForwardOp consistency */
                consistency?: (number|null);

                /** ForwardOp body */
                body?: (Uint8Array|null);

                /** ForwardOp hops */
                hops?: (number|null);

                /** ForwardOp client */
                client?: (Uint8Array|null);

                /** ForwardOp sequence */
                sequence?: (number|null);

                /** ForwardOp seen */
                seen?: (number|null);

                /** ForwardOp retry */
                retry?: (boolean|null);

                /** ForwardOp maxWaitMs */
                maxWaitMs?: (number|null);

                /** ForwardOp waitedMs */
                waitedMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ForwardOp. */
            type $Shape = basekv.v1.ForwardOp.$Properties;
        }

        /**
         * Properties of a ForwardReply.
         * @deprecated Use basekv.v1.ForwardReply.$Properties instead.
         */
        interface IForwardReply extends basekv.v1.ForwardReply.$Properties {
        }

        /** Represents a ForwardReply. */
        class ForwardReply {

            /**
             * Constructs a new ForwardReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ForwardReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ForwardReply results. */
            results: basekv.v1.ForwardResult.$Properties[];

            /**
             * Encodes the specified ForwardReply message. Does not implicitly {@link basekv.v1.ForwardReply.verify|verify} messages.
             * @param message ForwardReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ForwardReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ForwardReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ForwardReply & basekv.v1.ForwardReply.$Shape} ForwardReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ForwardReply & basekv.v1.ForwardReply.$Shape;
        }

        namespace ForwardReply {

            /** Properties of a ForwardReply. */
            interface $Properties {

                /** ForwardReply results */
                results?: (basekv.v1.ForwardResult.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ForwardReply. */
            type $Shape = basekv.v1.ForwardReply.$Properties;
        }

        /**
         * Properties of a ForwardResult.
         * @deprecated Use basekv.v1.ForwardResult.$Properties instead.
         */
        interface IForwardResult extends basekv.v1.ForwardResult.$Properties {
        }

        /** Represents a ForwardResult. */
        class ForwardResult {

            /**
             * Constructs a new ForwardResult.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ForwardResult.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ForwardResult id. */
            id: number;

            /** ForwardResult code. */
            code: string;

            /** ForwardResult message. */
            message: string;

            /** ForwardResult hint. */
            hint: string;

            /** ForwardResult reply. */
            reply: Uint8Array;

            /** ForwardResult position. */
            position?: (number|null);

            /** ForwardResult reason. */
            reason: string;

            /**
             * Encodes the specified ForwardResult message. Does not implicitly {@link basekv.v1.ForwardResult.verify|verify} messages.
             * @param message ForwardResult message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ForwardResult.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ForwardResult message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ForwardResult & basekv.v1.ForwardResult.$Shape} ForwardResult
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ForwardResult & basekv.v1.ForwardResult.$Shape;
        }

        namespace ForwardResult {

            /** Properties of a ForwardResult. */
            interface $Properties {

                /** ForwardResult id */
                id?: (number|null);

                /** ForwardResult code */
                code?: (string|null);

                /** ForwardResult message */
                message?: (string|null);

                /** ForwardResult hint */
                hint?: (string|null);

                /** ForwardResult reply */
                reply?: (Uint8Array|null);

                /** ForwardResult position */
                position?: (number|null);

                /** ForwardResult reason */
                reason?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ForwardResult. */
            type $Shape = basekv.v1.ForwardResult.$Properties;
        }

        /**
         * Properties of a PullSnapshotRequest.
         * @deprecated Use basekv.v1.PullSnapshotRequest.$Properties instead.
         */
        interface IPullSnapshotRequest extends basekv.v1.PullSnapshotRequest.$Properties {
        }

        /** Represents a PullSnapshotRequest. */
        class PullSnapshotRequest {

            /**
             * Constructs a new PullSnapshotRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.PullSnapshotRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** PullSnapshotRequest range. */
            range: Uint8Array;

            /** PullSnapshotRequest store. */
            store: Uint8Array;

            /** PullSnapshotRequest replica. */
            replica: number;

            /** PullSnapshotRequest indexMin. */
            indexMin: number;

            /** PullSnapshotRequest resumeView. */
            resumeView: string;

            /** PullSnapshotRequest resumeSpace. */
            resumeSpace: number;

            /** PullSnapshotRequest resumeKey. */
            resumeKey: Uint8Array;

            /**
             * Encodes the specified PullSnapshotRequest message. Does not implicitly {@link basekv.v1.PullSnapshotRequest.verify|verify} messages.
             * @param message PullSnapshotRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.PullSnapshotRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PullSnapshotRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.PullSnapshotRequest & basekv.v1.PullSnapshotRequest.$Shape} PullSnapshotRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.PullSnapshotRequest & basekv.v1.PullSnapshotRequest.$Shape;
        }

        namespace PullSnapshotRequest {

            /** Properties of a PullSnapshotRequest. */
            interface $Properties {

                /** PullSnapshotRequest range */
                range?: (Uint8Array|null);

                /** PullSnapshotRequest store */
                store?: (Uint8Array|null);

                /** PullSnapshotRequest replica */
                replica?: (number|null);

                /** PullSnapshotRequest indexMin */
                indexMin?: (number|null);

                /** PullSnapshotRequest resumeView */
                resumeView?: (string|null);

                /** PullSnapshotRequest resumeSpace */
                resumeSpace?: (number|null);

                /** PullSnapshotRequest resumeKey */
                resumeKey?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a PullSnapshotRequest. */
            type $Shape = basekv.v1.PullSnapshotRequest.$Properties;
        }

        /**
         * Properties of a SnapshotChunk.
         * @deprecated Use basekv.v1.SnapshotChunk.$Properties instead.
         */
        interface ISnapshotChunk extends basekv.v1.SnapshotChunk.$Properties {
        }

        /** Represents a SnapshotChunk. */
        class SnapshotChunk {

            /**
             * Constructs a new SnapshotChunk.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SnapshotChunk.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SnapshotChunk snapshot. */
            snapshot?: (basekv.v1.RaftSnapshot.$Properties|null);

            /** SnapshotChunk state. */
            state: Uint8Array;

            /** SnapshotChunk view. */
            view: string;

            /** SnapshotChunk resumed. */
            resumed: boolean;

            /** SnapshotChunk provenance. */
            provenance: Uint8Array;

            /** SnapshotChunk pairs. */
            pairs: Uint8Array;

            /** SnapshotChunk space. */
            space: number;

            /** SnapshotChunk crc. */
            crc: number;

            /** SnapshotChunk urgent. */
            urgent: boolean;

            /** SnapshotChunk last. */
            last: boolean;

            /** SnapshotChunk itemsTotal. */
            itemsTotal: number;

            /**
             * Encodes the specified SnapshotChunk message. Does not implicitly {@link basekv.v1.SnapshotChunk.verify|verify} messages.
             * @param message SnapshotChunk message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SnapshotChunk.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotChunk message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SnapshotChunk & basekv.v1.SnapshotChunk.$Shape} SnapshotChunk
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SnapshotChunk & basekv.v1.SnapshotChunk.$Shape;
        }

        namespace SnapshotChunk {

            /** Properties of a SnapshotChunk. */
            interface $Properties {

                /** SnapshotChunk snapshot */
                snapshot?: (basekv.v1.RaftSnapshot.$Properties|null);

                /** SnapshotChunk state */
                state?: (Uint8Array|null);

                /** SnapshotChunk view */
                view?: (string|null);

                /** SnapshotChunk resumed */
                resumed?: (boolean|null);

                /** SnapshotChunk provenance */
                provenance?: (Uint8Array|null);

                /** SnapshotChunk pairs */
                pairs?: (Uint8Array|null);

                /** SnapshotChunk space */
                space?: (number|null);

                /** SnapshotChunk crc */
                crc?: (number|null);

                /** SnapshotChunk urgent */
                urgent?: (boolean|null);

                /** SnapshotChunk last */
                last?: (boolean|null);

                /** SnapshotChunk itemsTotal */
                itemsTotal?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SnapshotChunk. */
            type $Shape = basekv.v1.SnapshotChunk.$Properties;
        }

        /**
         * Properties of a Route.
         * @deprecated Use basekv.v1.Route.$Properties instead.
         */
        interface IRoute extends basekv.v1.Route.$Properties {
        }

        /** Represents a Route. */
        class Route {

            /**
             * Constructs a new Route.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.Route.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Route filter. */
            filter: string;

            /** Route receiver. */
            receiver: string;

            /** Route incarnation. */
            incarnation: number;

            /** Route qos. */
            qos: number;

            /** Route options. */
            options: Uint8Array;

            /** Route group. */
            group: string;

            /** Route ordered. */
            ordered: boolean;

            /**
             * Encodes the specified Route message. Does not implicitly {@link basekv.v1.Route.verify|verify} messages.
             * @param message Route message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.Route.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Route message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.Route & basekv.v1.Route.$Shape} Route
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.Route & basekv.v1.Route.$Shape;
        }

        namespace Route {

            /** Properties of a Route. */
            interface $Properties {

                /** Route filter */
                filter?: (string|null);

                /** Route receiver */
                receiver?: (string|null);

                /** Route incarnation */
                incarnation?: (number|null);

                /** Route qos */
                qos?: (number|null);

                /** Route options */
                options?: (Uint8Array|null);

                /** Route group */
                group?: (string|null);

                /** Route ordered */
                ordered?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Route. */
            type $Shape = basekv.v1.Route.$Properties;
        }

        /**
         * Properties of a ChangeRoutesRequest.
         * @deprecated Use basekv.v1.ChangeRoutesRequest.$Properties instead.
         */
        interface IChangeRoutesRequest extends basekv.v1.ChangeRoutesRequest.$Properties {
        }

        /** Represents a ChangeRoutesRequest. */
        class ChangeRoutesRequest {

            /**
             * Constructs a new ChangeRoutesRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ChangeRoutesRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ChangeRoutesRequest tenant. */
            tenant: string;

            /** ChangeRoutesRequest routes. */
            routes: basekv.v1.Route.$Properties[];

            /** ChangeRoutesRequest groupMembersMax. */
            groupMembersMax: number;

            /** ChangeRoutesRequest nowMs. */
            nowMs: number;

            /** ChangeRoutesRequest rewrites. */
            rewrites: boolean;

            /**
             * Encodes the specified ChangeRoutesRequest message. Does not implicitly {@link basekv.v1.ChangeRoutesRequest.verify|verify} messages.
             * @param message ChangeRoutesRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ChangeRoutesRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ChangeRoutesRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ChangeRoutesRequest & basekv.v1.ChangeRoutesRequest.$Shape} ChangeRoutesRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ChangeRoutesRequest & basekv.v1.ChangeRoutesRequest.$Shape;
        }

        namespace ChangeRoutesRequest {

            /** Properties of a ChangeRoutesRequest. */
            interface $Properties {

                /** ChangeRoutesRequest tenant */
                tenant?: (string|null);

                /** ChangeRoutesRequest routes */
                routes?: (basekv.v1.Route.$Properties[]|null);

                /** ChangeRoutesRequest groupMembersMax */
                groupMembersMax?: (number|null);

                /** ChangeRoutesRequest nowMs */
                nowMs?: (number|null);

                /** ChangeRoutesRequest rewrites */
                rewrites?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ChangeRoutesRequest. */
            type $Shape = basekv.v1.ChangeRoutesRequest.$Properties;
        }

        /** RouteResult enum. */
        enum RouteResult {

            /** ROUTE_DONE value */
            ROUTE_DONE = 0,

            /** ROUTE_OUTDATED value */
            ROUTE_OUTDATED = 1,

            /** ROUTE_ABSENT value */
            ROUTE_ABSENT = 2,

            /** ROUTE_GROUP_FULL value */
            ROUTE_GROUP_FULL = 3,

            /** ROUTE_ELSEWHERE value */
            ROUTE_ELSEWHERE = 4
        }

        /**
         * Properties of a ChangeRoutesReply.
         * @deprecated Use basekv.v1.ChangeRoutesReply.$Properties instead.
         */
        interface IChangeRoutesReply extends basekv.v1.ChangeRoutesReply.$Properties {
        }

        /** Represents a ChangeRoutesReply. */
        class ChangeRoutesReply {

            /**
             * Constructs a new ChangeRoutesReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ChangeRoutesReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ChangeRoutesReply results. */
            results: basekv.v1.RouteResult[];

            /**
             * Encodes the specified ChangeRoutesReply message. Does not implicitly {@link basekv.v1.ChangeRoutesReply.verify|verify} messages.
             * @param message ChangeRoutesReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ChangeRoutesReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ChangeRoutesReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ChangeRoutesReply & basekv.v1.ChangeRoutesReply.$Shape} ChangeRoutesReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ChangeRoutesReply & basekv.v1.ChangeRoutesReply.$Shape;
        }

        namespace ChangeRoutesReply {

            /** Properties of a ChangeRoutesReply. */
            interface $Properties {

                /** ChangeRoutesReply results */
                results?: (basekv.v1.RouteResult[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ChangeRoutesReply. */
            type $Shape = basekv.v1.ChangeRoutesReply.$Properties;
        }

        /**
         * Properties of a MatchTopicsRequest.
         * @deprecated Use basekv.v1.MatchTopicsRequest.$Properties instead.
         */
        interface IMatchTopicsRequest extends basekv.v1.MatchTopicsRequest.$Properties {
        }

        /** Represents a MatchTopicsRequest. */
        class MatchTopicsRequest {

            /**
             * Constructs a new MatchTopicsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.MatchTopicsRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MatchTopicsRequest tenant. */
            tenant: string;

            /** MatchTopicsRequest topics. */
            topics: string[];

            /** MatchTopicsRequest qosMin. */
            qosMin: number;

            /** MatchTopicsRequest limit. */
            limit: number;

            /** MatchTopicsRequest from. */
            from: Uint8Array;

            /** MatchTopicsRequest consistency. */
            consistency: basekv.v1.Consistency;

            /**
             * Encodes the specified MatchTopicsRequest message. Does not implicitly {@link basekv.v1.MatchTopicsRequest.verify|verify} messages.
             * @param message MatchTopicsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.MatchTopicsRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MatchTopicsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.MatchTopicsRequest & basekv.v1.MatchTopicsRequest.$Shape} MatchTopicsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.MatchTopicsRequest & basekv.v1.MatchTopicsRequest.$Shape;
        }

        namespace MatchTopicsRequest {

            /** Properties of a MatchTopicsRequest. */
            interface $Properties {

                /** MatchTopicsRequest tenant */
                tenant?: (string|null);

                /** MatchTopicsRequest topics */
                topics?: (string[]|null);

                /** MatchTopicsRequest qosMin */
                qosMin?: (number|null);

                /** MatchTopicsRequest limit */
                limit?: (number|null);

                /** MatchTopicsRequest from */
                from?: (Uint8Array|null);

                /** MatchTopicsRequest consistency */
                consistency?: (basekv.v1.Consistency|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MatchTopicsRequest. */
            type $Shape = basekv.v1.MatchTopicsRequest.$Properties;
        }

        /**
         * Properties of a MatchedRoute.
         * @deprecated Use basekv.v1.MatchedRoute.$Properties instead.
         */
        interface IMatchedRoute extends basekv.v1.MatchedRoute.$Properties {
        }

        /** Represents a MatchedRoute. */
        class MatchedRoute {

            /**
             * Constructs a new MatchedRoute.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.MatchedRoute.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MatchedRoute route. */
            route?: (basekv.v1.Route.$Properties|null);

            /** MatchedRoute topics. */
            topics: number[];

            /**
             * Encodes the specified MatchedRoute message. Does not implicitly {@link basekv.v1.MatchedRoute.verify|verify} messages.
             * @param message MatchedRoute message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.MatchedRoute.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MatchedRoute message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.MatchedRoute & basekv.v1.MatchedRoute.$Shape} MatchedRoute
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.MatchedRoute & basekv.v1.MatchedRoute.$Shape;
        }

        namespace MatchedRoute {

            /** Properties of a MatchedRoute. */
            interface $Properties {

                /** MatchedRoute route */
                route?: (basekv.v1.Route.$Properties|null);

                /** MatchedRoute topics */
                topics?: (number[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MatchedRoute. */
            type $Shape = basekv.v1.MatchedRoute.$Properties;
        }

        /**
         * Properties of a MatchTopicsReply.
         * @deprecated Use basekv.v1.MatchTopicsReply.$Properties instead.
         */
        interface IMatchTopicsReply extends basekv.v1.MatchTopicsReply.$Properties {
        }

        /** Represents a MatchTopicsReply. */
        class MatchTopicsReply {

            /**
             * Constructs a new MatchTopicsReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.MatchTopicsReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MatchTopicsReply routes. */
            routes: basekv.v1.MatchedRoute.$Properties[];

            /** MatchTopicsReply next. */
            next: Uint8Array;

            /**
             * Encodes the specified MatchTopicsReply message. Does not implicitly {@link basekv.v1.MatchTopicsReply.verify|verify} messages.
             * @param message MatchTopicsReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.MatchTopicsReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MatchTopicsReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.MatchTopicsReply & basekv.v1.MatchTopicsReply.$Shape} MatchTopicsReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.MatchTopicsReply & basekv.v1.MatchTopicsReply.$Shape;
        }

        namespace MatchTopicsReply {

            /** Properties of a MatchTopicsReply. */
            interface $Properties {

                /** MatchTopicsReply routes */
                routes?: (basekv.v1.MatchedRoute.$Properties[]|null);

                /** MatchTopicsReply next */
                next?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MatchTopicsReply. */
            type $Shape = basekv.v1.MatchTopicsReply.$Properties;
        }

        /**
         * Properties of a ListRoutesRequest.
         * @deprecated Use basekv.v1.ListRoutesRequest.$Properties instead.
         */
        interface IListRoutesRequest extends basekv.v1.ListRoutesRequest.$Properties {
        }

        /** Represents a ListRoutesRequest. */
        class ListRoutesRequest {

            /**
             * Constructs a new ListRoutesRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ListRoutesRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ListRoutesRequest tenant. */
            tenant: string;

            /** ListRoutesRequest filter. */
            filter: string;

            /** ListRoutesRequest limit. */
            limit: number;

            /** ListRoutesRequest from. */
            from: Uint8Array;

            /** ListRoutesRequest consistency. */
            consistency: basekv.v1.Consistency;

            /**
             * Encodes the specified ListRoutesRequest message. Does not implicitly {@link basekv.v1.ListRoutesRequest.verify|verify} messages.
             * @param message ListRoutesRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ListRoutesRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListRoutesRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ListRoutesRequest & basekv.v1.ListRoutesRequest.$Shape} ListRoutesRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ListRoutesRequest & basekv.v1.ListRoutesRequest.$Shape;
        }

        namespace ListRoutesRequest {

            /** Properties of a ListRoutesRequest. */
            interface $Properties {

                /** ListRoutesRequest tenant */
                tenant?: (string|null);

                /** ListRoutesRequest filter */
                filter?: (string|null);

                /** ListRoutesRequest limit */
                limit?: (number|null);

                /** ListRoutesRequest from */
                from?: (Uint8Array|null);

                /** ListRoutesRequest consistency */
                consistency?: (basekv.v1.Consistency|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ListRoutesRequest. */
            type $Shape = basekv.v1.ListRoutesRequest.$Properties;
        }

        /**
         * Properties of a ListRoutesReply.
         * @deprecated Use basekv.v1.ListRoutesReply.$Properties instead.
         */
        interface IListRoutesReply extends basekv.v1.ListRoutesReply.$Properties {
        }

        /** Represents a ListRoutesReply. */
        class ListRoutesReply {

            /**
             * Constructs a new ListRoutesReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ListRoutesReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ListRoutesReply routes. */
            routes: basekv.v1.Route.$Properties[];

            /** ListRoutesReply next. */
            next: Uint8Array;

            /**
             * Encodes the specified ListRoutesReply message. Does not implicitly {@link basekv.v1.ListRoutesReply.verify|verify} messages.
             * @param message ListRoutesReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ListRoutesReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListRoutesReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ListRoutesReply & basekv.v1.ListRoutesReply.$Shape} ListRoutesReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ListRoutesReply & basekv.v1.ListRoutesReply.$Shape;
        }

        namespace ListRoutesReply {

            /** Properties of a ListRoutesReply. */
            interface $Properties {

                /** ListRoutesReply routes */
                routes?: (basekv.v1.Route.$Properties[]|null);

                /** ListRoutesReply next */
                next?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ListRoutesReply. */
            type $Shape = basekv.v1.ListRoutesReply.$Properties;
        }

        /**
         * Properties of a StoredRoute.
         * @deprecated Use basekv.v1.StoredRoute.$Properties instead.
         */
        interface IStoredRoute extends basekv.v1.StoredRoute.$Properties {
        }

        /** Represents a StoredRoute. */
        class StoredRoute {

            /**
             * Constructs a new StoredRoute.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.StoredRoute.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** StoredRoute receiver. */
            receiver: string;

            /** StoredRoute incarnation. */
            incarnation: number;

            /** StoredRoute qos. */
            qos: number;

            /** StoredRoute options. */
            options: Uint8Array;

            /** StoredRoute removedMs. */
            removedMs: number;

            /**
             * Encodes the specified StoredRoute message. Does not implicitly {@link basekv.v1.StoredRoute.verify|verify} messages.
             * @param message StoredRoute message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.StoredRoute.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StoredRoute message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.StoredRoute & basekv.v1.StoredRoute.$Shape} StoredRoute
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.StoredRoute & basekv.v1.StoredRoute.$Shape;
        }

        namespace StoredRoute {

            /** Properties of a StoredRoute. */
            interface $Properties {

                /** StoredRoute receiver */
                receiver?: (string|null);

                /** StoredRoute incarnation */
                incarnation?: (number|null);

                /** StoredRoute qos */
                qos?: (number|null);

                /** StoredRoute options */
                options?: (Uint8Array|null);

                /** StoredRoute removedMs */
                removedMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a StoredRoute. */
            type $Shape = basekv.v1.StoredRoute.$Properties;
        }

        /**
         * Properties of a StoredFilter.
         * @deprecated Use basekv.v1.StoredFilter.$Properties instead.
         */
        interface IStoredFilter extends basekv.v1.StoredFilter.$Properties {
        }

        /** Represents a StoredFilter. */
        class StoredFilter {

            /**
             * Constructs a new StoredFilter.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.StoredFilter.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** StoredFilter receivers. */
            receivers: basekv.v1.StoredRoute.$Properties[];

            /** StoredFilter more. */
            more: number;

            /**
             * Encodes the specified StoredFilter message. Does not implicitly {@link basekv.v1.StoredFilter.verify|verify} messages.
             * @param message StoredFilter message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.StoredFilter.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StoredFilter message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.StoredFilter & basekv.v1.StoredFilter.$Shape} StoredFilter
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.StoredFilter & basekv.v1.StoredFilter.$Shape;
        }

        namespace StoredFilter {

            /** Properties of a StoredFilter. */
            interface $Properties {

                /** StoredFilter receivers */
                receivers?: (basekv.v1.StoredRoute.$Properties[]|null);

                /** StoredFilter more */
                more?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a StoredFilter. */
            type $Shape = basekv.v1.StoredFilter.$Properties;
        }

        /**
         * Properties of a StoredGroup.
         * @deprecated Use basekv.v1.StoredGroup.$Properties instead.
         */
        interface IStoredGroup extends basekv.v1.StoredGroup.$Properties {
        }

        /** Represents a StoredGroup. */
        class StoredGroup {

            /**
             * Constructs a new StoredGroup.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.StoredGroup.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** StoredGroup members. */
            members: basekv.v1.StoredRoute.$Properties[];

            /**
             * Encodes the specified StoredGroup message. Does not implicitly {@link basekv.v1.StoredGroup.verify|verify} messages.
             * @param message StoredGroup message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.StoredGroup.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StoredGroup message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.StoredGroup & basekv.v1.StoredGroup.$Shape} StoredGroup
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.StoredGroup & basekv.v1.StoredGroup.$Shape;
        }

        namespace StoredGroup {

            /** Properties of a StoredGroup. */
            interface $Properties {

                /** StoredGroup members */
                members?: (basekv.v1.StoredRoute.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a StoredGroup. */
            type $Shape = basekv.v1.StoredGroup.$Properties;
        }

        /**
         * Properties of a ForgetRoutesRequest.
         * @deprecated Use basekv.v1.ForgetRoutesRequest.$Properties instead.
         */
        interface IForgetRoutesRequest extends basekv.v1.ForgetRoutesRequest.$Properties {
        }

        /** Represents a ForgetRoutesRequest. */
        class ForgetRoutesRequest {

            /**
             * Constructs a new ForgetRoutesRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ForgetRoutesRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ForgetRoutesRequest keys. */
            keys: Uint8Array[];

            /** ForgetRoutesRequest beforeMs. */
            beforeMs: number;

            /**
             * Encodes the specified ForgetRoutesRequest message. Does not implicitly {@link basekv.v1.ForgetRoutesRequest.verify|verify} messages.
             * @param message ForgetRoutesRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ForgetRoutesRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ForgetRoutesRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ForgetRoutesRequest & basekv.v1.ForgetRoutesRequest.$Shape} ForgetRoutesRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ForgetRoutesRequest & basekv.v1.ForgetRoutesRequest.$Shape;
        }

        namespace ForgetRoutesRequest {

            /** Properties of a ForgetRoutesRequest. */
            interface $Properties {

                /** ForgetRoutesRequest keys */
                keys?: (Uint8Array[]|null);

                /** ForgetRoutesRequest beforeMs */
                beforeMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ForgetRoutesRequest. */
            type $Shape = basekv.v1.ForgetRoutesRequest.$Properties;
        }

        /**
         * Properties of a PutRequest.
         * @deprecated Use basekv.v1.PutRequest.$Properties instead.
         */
        interface IPutRequest extends basekv.v1.PutRequest.$Properties {
        }

        /** Represents a PutRequest. */
        class PutRequest {

            /**
             * Constructs a new PutRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.PutRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** PutRequest key. */
            key: Uint8Array;

            /** PutRequest value. */
            value: Uint8Array;

            /**
             * Encodes the specified PutRequest message. Does not implicitly {@link basekv.v1.PutRequest.verify|verify} messages.
             * @param message PutRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.PutRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PutRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.PutRequest & basekv.v1.PutRequest.$Shape} PutRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.PutRequest & basekv.v1.PutRequest.$Shape;
        }

        namespace PutRequest {

            /** Properties of a PutRequest. */
            interface $Properties {

                /** PutRequest key */
                key?: (Uint8Array|null);

                /** PutRequest value */
                value?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a PutRequest. */
            type $Shape = basekv.v1.PutRequest.$Properties;
        }

        /**
         * Properties of a PutReply.
         * @deprecated Use basekv.v1.PutReply.$Properties instead.
         */
        interface IPutReply extends basekv.v1.PutReply.$Properties {
        }

        /** Represents a PutReply. */
        class PutReply {

            /**
             * Constructs a new PutReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.PutReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** PutReply revision. */
            revision: number;

            /**
             * Encodes the specified PutReply message. Does not implicitly {@link basekv.v1.PutReply.verify|verify} messages.
             * @param message PutReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.PutReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PutReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.PutReply & basekv.v1.PutReply.$Shape} PutReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.PutReply & basekv.v1.PutReply.$Shape;
        }

        namespace PutReply {

            /** Properties of a PutReply. */
            interface $Properties {

                /** PutReply revision */
                revision?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a PutReply. */
            type $Shape = basekv.v1.PutReply.$Properties;
        }

        /** Consistency enum. */
        enum Consistency {

            /** LINEARIZABLE value */
            LINEARIZABLE = 0,

            /** LEASE value */
            LEASE = 1,

            /** STALE value */
            STALE = 2
        }

        /**
         * Properties of a GetRequest.
         * @deprecated Use basekv.v1.GetRequest.$Properties instead.
         */
        interface IGetRequest extends basekv.v1.GetRequest.$Properties {
        }

        /** Represents a GetRequest. */
        class GetRequest {

            /**
             * Constructs a new GetRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.GetRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** GetRequest key. */
            key: Uint8Array;

            /** GetRequest consistency. */
            consistency: basekv.v1.Consistency;

            /** GetRequest metadata. */
            metadata: boolean;

            /**
             * Encodes the specified GetRequest message. Does not implicitly {@link basekv.v1.GetRequest.verify|verify} messages.
             * @param message GetRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.GetRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GetRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.GetRequest & basekv.v1.GetRequest.$Shape} GetRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.GetRequest & basekv.v1.GetRequest.$Shape;
        }

        namespace GetRequest {

            /** Properties of a GetRequest. */
            interface $Properties {

                /** GetRequest key */
                key?: (Uint8Array|null);

                /** GetRequest consistency */
                consistency?: (basekv.v1.Consistency|null);

                /** GetRequest metadata */
                metadata?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a GetRequest. */
            type $Shape = basekv.v1.GetRequest.$Properties;
        }

        /**
         * Properties of a GetReply.
         * @deprecated Use basekv.v1.GetReply.$Properties instead.
         */
        interface IGetReply extends basekv.v1.GetReply.$Properties {
        }

        /** Represents a GetReply. */
        class GetReply {

            /**
             * Constructs a new GetReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.GetReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** GetReply value. */
            value?: (Uint8Array|null);

            /** GetReply revision. */
            revision?: (number|null);

            /** GetReply ttlMs. */
            ttlMs?: (number|null);

            /** GetReply lease. */
            lease?: (basekv.v1.KeyAt.$Properties|null);

            /**
             * Encodes the specified GetReply message. Does not implicitly {@link basekv.v1.GetReply.verify|verify} messages.
             * @param message GetReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.GetReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GetReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.GetReply & basekv.v1.GetReply.$Shape} GetReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.GetReply & basekv.v1.GetReply.$Shape;
        }

        namespace GetReply {

            /** Properties of a GetReply. */
            interface $Properties {

                /** GetReply value */
                value?: (Uint8Array|null);

                /** GetReply revision */
                revision?: (number|null);

                /** GetReply ttlMs */
                ttlMs?: (number|null);

                /** GetReply lease */
                lease?: (basekv.v1.KeyAt.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a GetReply. */
            type $Shape = basekv.v1.GetReply.$Properties;
        }

        /**
         * Properties of a DeleteRequest.
         * @deprecated Use basekv.v1.DeleteRequest.$Properties instead.
         */
        interface IDeleteRequest extends basekv.v1.DeleteRequest.$Properties {
        }

        /** Represents a DeleteRequest. */
        class DeleteRequest {

            /**
             * Constructs a new DeleteRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.DeleteRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DeleteRequest key. */
            key: Uint8Array;

            /**
             * Encodes the specified DeleteRequest message. Does not implicitly {@link basekv.v1.DeleteRequest.verify|verify} messages.
             * @param message DeleteRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.DeleteRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DeleteRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.DeleteRequest & basekv.v1.DeleteRequest.$Shape} DeleteRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.DeleteRequest & basekv.v1.DeleteRequest.$Shape;
        }

        namespace DeleteRequest {

            /** Properties of a DeleteRequest. */
            interface $Properties {

                /** DeleteRequest key */
                key?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DeleteRequest. */
            type $Shape = basekv.v1.DeleteRequest.$Properties;
        }

        /**
         * Properties of a DeleteReply.
         * @deprecated Use basekv.v1.DeleteReply.$Properties instead.
         */
        interface IDeleteReply extends basekv.v1.DeleteReply.$Properties {
        }

        /** Represents a DeleteReply. */
        class DeleteReply {

            /**
             * Constructs a new DeleteReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.DeleteReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DeleteReply found. */
            found?: (boolean|null);

            /**
             * Encodes the specified DeleteReply message. Does not implicitly {@link basekv.v1.DeleteReply.verify|verify} messages.
             * @param message DeleteReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.DeleteReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DeleteReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.DeleteReply & basekv.v1.DeleteReply.$Shape} DeleteReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.DeleteReply & basekv.v1.DeleteReply.$Shape;
        }

        namespace DeleteReply {

            /** Properties of a DeleteReply. */
            interface $Properties {

                /** DeleteReply found */
                found?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DeleteReply. */
            type $Shape = basekv.v1.DeleteReply.$Properties;
        }

        /**
         * Properties of a CompareAndSetRequest.
         * @deprecated Use basekv.v1.CompareAndSetRequest.$Properties instead.
         */
        interface ICompareAndSetRequest extends basekv.v1.CompareAndSetRequest.$Properties {
        }

        /** Represents a CompareAndSetRequest. */
        class CompareAndSetRequest {

            /**
             * Constructs a new CompareAndSetRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.CompareAndSetRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CompareAndSetRequest key. */
            key: Uint8Array;

            /** CompareAndSetRequest expect. */
            expect?: (Uint8Array|null);

            /** CompareAndSetRequest value. */
            value: Uint8Array;

            /**
             * Encodes the specified CompareAndSetRequest message. Does not implicitly {@link basekv.v1.CompareAndSetRequest.verify|verify} messages.
             * @param message CompareAndSetRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.CompareAndSetRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CompareAndSetRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.CompareAndSetRequest & basekv.v1.CompareAndSetRequest.$Shape} CompareAndSetRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.CompareAndSetRequest & basekv.v1.CompareAndSetRequest.$Shape;
        }

        namespace CompareAndSetRequest {

            /** Properties of a CompareAndSetRequest. */
            interface $Properties {

                /** CompareAndSetRequest key */
                key?: (Uint8Array|null);

                /** CompareAndSetRequest expect */
                expect?: (Uint8Array|null);

                /** CompareAndSetRequest value */
                value?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CompareAndSetRequest. */
            type $Shape = basekv.v1.CompareAndSetRequest.$Properties;
        }

        /**
         * Properties of a CompareAndSetReply.
         * @deprecated Use basekv.v1.CompareAndSetReply.$Properties instead.
         */
        interface ICompareAndSetReply extends basekv.v1.CompareAndSetReply.$Properties {
        }

        /** Represents a CompareAndSetReply. */
        class CompareAndSetReply {

            /**
             * Constructs a new CompareAndSetReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.CompareAndSetReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CompareAndSetReply succeeded. */
            succeeded: boolean;

            /** CompareAndSetReply current. */
            current?: (Uint8Array|null);

            /**
             * Encodes the specified CompareAndSetReply message. Does not implicitly {@link basekv.v1.CompareAndSetReply.verify|verify} messages.
             * @param message CompareAndSetReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.CompareAndSetReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CompareAndSetReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.CompareAndSetReply & basekv.v1.CompareAndSetReply.$Shape} CompareAndSetReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.CompareAndSetReply & basekv.v1.CompareAndSetReply.$Shape;
        }

        namespace CompareAndSetReply {

            /** Properties of a CompareAndSetReply. */
            interface $Properties {

                /** CompareAndSetReply succeeded */
                succeeded?: (boolean|null);

                /** CompareAndSetReply current */
                current?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CompareAndSetReply. */
            type $Shape = basekv.v1.CompareAndSetReply.$Properties;
        }

        /**
         * Properties of a BatchRequest.
         * @deprecated Use basekv.v1.BatchRequest.$Properties instead.
         */
        interface IBatchRequest extends basekv.v1.BatchRequest.$Properties {
        }

        /** Represents a BatchRequest. */
        class BatchRequest {

            /**
             * Constructs a new BatchRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.BatchRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BatchRequest ops. */
            ops: basekv.v1.BatchOp.$Properties[];

            /**
             * Encodes the specified BatchRequest message. Does not implicitly {@link basekv.v1.BatchRequest.verify|verify} messages.
             * @param message BatchRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.BatchRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BatchRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.BatchRequest & basekv.v1.BatchRequest.$Shape} BatchRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.BatchRequest & basekv.v1.BatchRequest.$Shape;
        }

        namespace BatchRequest {

            /** Properties of a BatchRequest. */
            interface $Properties {

                /** BatchRequest ops */
                ops?: (basekv.v1.BatchOp.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BatchRequest. */
            type $Shape = {
              ops?: basekv.v1.BatchOp.$Shape[]|null;
              $unknowns?: Uint8Array[];
            };
        }

        /**
         * Properties of a BatchOp.
         * @deprecated Use basekv.v1.BatchOp.$Properties instead.
         */
        interface IBatchOp extends basekv.v1.BatchOp.$Properties {
        }

        /** Represents a BatchOp. */
        class BatchOp {

            /**
             * Constructs a new BatchOp.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.BatchOp.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BatchOp put. */
            put?: (basekv.v1.PutRequest.$Properties|null);

            /** BatchOp delete. */
            delete?: (basekv.v1.DeleteRequest.$Properties|null);

            /** BatchOp increment. */
            increment?: (basekv.v1.IncrementRequest.$Properties|null);

            /** BatchOp op. */
            op?: ("put"|"delete");

            /**
             * Encodes the specified BatchOp message. Does not implicitly {@link basekv.v1.BatchOp.verify|verify} messages.
             * @param message BatchOp message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.BatchOp.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BatchOp message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.BatchOp & basekv.v1.BatchOp.$Shape} BatchOp
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.BatchOp & basekv.v1.BatchOp.$Shape;
        }

        namespace BatchOp {

            /** Properties of a BatchOp. */
            interface $Properties {

                /** BatchOp put */
                put?: (basekv.v1.PutRequest.$Properties|null);

                /** BatchOp delete */
                "delete"?: (basekv.v1.DeleteRequest.$Properties|null);

                /** BatchOp increment */
                increment?: (basekv.v1.IncrementRequest.$Properties|null);

                /** BatchOp op */
                op?: ("put"|"delete");

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Narrowed shape of a BatchOp. */
            type $Shape = {
              put?: basekv.v1.PutRequest.$Shape|null;
              "delete"?: basekv.v1.DeleteRequest.$Shape|null;
              increment?: basekv.v1.IncrementRequest.$Shape|null;
              $unknowns?: Uint8Array[];
            } & (
              ({ op?: undefined; put?: null; "delete"?: null }|{ op?: "put"; put: basekv.v1.PutRequest.$Shape; "delete"?: null }|{ op?: "delete"; put?: null; "delete": basekv.v1.DeleteRequest.$Shape })
            );
        }

        /**
         * Properties of a BatchReply.
         * @deprecated Use basekv.v1.BatchReply.$Properties instead.
         */
        interface IBatchReply extends basekv.v1.BatchReply.$Properties {
        }

        /** Represents a BatchReply. */
        class BatchReply {

            /**
             * Constructs a new BatchReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.BatchReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified BatchReply message. Does not implicitly {@link basekv.v1.BatchReply.verify|verify} messages.
             * @param message BatchReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.BatchReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BatchReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.BatchReply & basekv.v1.BatchReply.$Shape} BatchReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.BatchReply & basekv.v1.BatchReply.$Shape;
        }

        namespace BatchReply {

            /** Properties of a BatchReply. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BatchReply. */
            type $Shape = basekv.v1.BatchReply.$Properties;
        }

        /**
         * Properties of a ScanRequest.
         * @deprecated Use basekv.v1.ScanRequest.$Properties instead.
         */
        interface IScanRequest extends basekv.v1.ScanRequest.$Properties {
        }

        /** Represents a ScanRequest. */
        class ScanRequest {

            /**
             * Constructs a new ScanRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ScanRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ScanRequest start. */
            start?: (Uint8Array|null);

            /** ScanRequest end. */
            end?: (Uint8Array|null);

            /** ScanRequest limit. */
            limit: number;

            /** ScanRequest keysOnly. */
            keysOnly: boolean;

            /** ScanRequest consistency. */
            consistency: basekv.v1.Consistency;

            /** ScanRequest reverse. */
            reverse: boolean;

            /** ScanRequest metadata. */
            metadata: boolean;

            /**
             * Encodes the specified ScanRequest message. Does not implicitly {@link basekv.v1.ScanRequest.verify|verify} messages.
             * @param message ScanRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ScanRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ScanRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ScanRequest & basekv.v1.ScanRequest.$Shape} ScanRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ScanRequest & basekv.v1.ScanRequest.$Shape;
        }

        namespace ScanRequest {

            /** Properties of a ScanRequest. */
            interface $Properties {

                /** ScanRequest start */
                start?: (Uint8Array|null);

                /** ScanRequest end */
                end?: (Uint8Array|null);

                /** ScanRequest limit */
                limit?: (number|null);

                /** ScanRequest keysOnly */
                keysOnly?: (boolean|null);

                /** ScanRequest consistency */
                consistency?: (basekv.v1.Consistency|null);

                /** ScanRequest reverse */
                reverse?: (boolean|null);

                /** ScanRequest metadata */
                metadata?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ScanRequest. */
            type $Shape = basekv.v1.ScanRequest.$Properties;
        }

        /**
         * Properties of a ScanPage.
         * @deprecated Use basekv.v1.ScanPage.$Properties instead.
         */
        interface IScanPage extends basekv.v1.ScanPage.$Properties {
        }

        /** Represents a ScanPage. */
        class ScanPage {

            /**
             * Constructs a new ScanPage.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ScanPage.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ScanPage items. */
            items: basekv.v1.KeyValue.$Properties[];

            /** ScanPage next. */
            next?: (Uint8Array|null);

            /** ScanPage isLast. */
            isLast: boolean;

            /**
             * Encodes the specified ScanPage message. Does not implicitly {@link basekv.v1.ScanPage.verify|verify} messages.
             * @param message ScanPage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ScanPage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ScanPage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ScanPage & basekv.v1.ScanPage.$Shape} ScanPage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ScanPage & basekv.v1.ScanPage.$Shape;
        }

        namespace ScanPage {

            /** Properties of a ScanPage. */
            interface $Properties {

                /** ScanPage items */
                items?: (basekv.v1.KeyValue.$Properties[]|null);

                /** ScanPage next */
                next?: (Uint8Array|null);

                /** ScanPage isLast */
                isLast?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ScanPage. */
            type $Shape = basekv.v1.ScanPage.$Properties;
        }

        /**
         * Properties of an OpenSnapshotRequest.
         * @deprecated Use basekv.v1.OpenSnapshotRequest.$Properties instead.
         */
        interface IOpenSnapshotRequest extends basekv.v1.OpenSnapshotRequest.$Properties {
        }

        /** Represents an OpenSnapshotRequest. */
        class OpenSnapshotRequest {

            /**
             * Constructs a new OpenSnapshotRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.OpenSnapshotRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** OpenSnapshotRequest span. */
            span?: (basekv.v1.KeySpan.$Properties|null);

            /** OpenSnapshotRequest maxAgeMs. */
            maxAgeMs: number;

            /**
             * Encodes the specified OpenSnapshotRequest message. Does not implicitly {@link basekv.v1.OpenSnapshotRequest.verify|verify} messages.
             * @param message OpenSnapshotRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.OpenSnapshotRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an OpenSnapshotRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.OpenSnapshotRequest & basekv.v1.OpenSnapshotRequest.$Shape} OpenSnapshotRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.OpenSnapshotRequest & basekv.v1.OpenSnapshotRequest.$Shape;
        }

        namespace OpenSnapshotRequest {

            /** Properties of an OpenSnapshotRequest. */
            interface $Properties {

                /** OpenSnapshotRequest span */
                span?: (basekv.v1.KeySpan.$Properties|null);

                /** OpenSnapshotRequest maxAgeMs */
                maxAgeMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an OpenSnapshotRequest. */
            type $Shape = basekv.v1.OpenSnapshotRequest.$Properties;
        }

        /**
         * Properties of a SnapshotId.
         * @deprecated Use basekv.v1.SnapshotId.$Properties instead.
         */
        interface ISnapshotId extends basekv.v1.SnapshotId.$Properties {
        }

        /** Represents a SnapshotId. */
        class SnapshotId {

            /**
             * Constructs a new SnapshotId.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SnapshotId.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SnapshotId id. */
            id: string;

            /**
             * Encodes the specified SnapshotId message. Does not implicitly {@link basekv.v1.SnapshotId.verify|verify} messages.
             * @param message SnapshotId message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SnapshotId.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotId message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SnapshotId & basekv.v1.SnapshotId.$Shape} SnapshotId
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SnapshotId & basekv.v1.SnapshotId.$Shape;
        }

        namespace SnapshotId {

            /** Properties of a SnapshotId. */
            interface $Properties {

                /** SnapshotId id */
                id?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SnapshotId. */
            type $Shape = basekv.v1.SnapshotId.$Properties;
        }

        /**
         * Properties of a SnapshotReply.
         * @deprecated Use basekv.v1.SnapshotReply.$Properties instead.
         */
        interface ISnapshotReply extends basekv.v1.SnapshotReply.$Properties {
        }

        /** Represents a SnapshotReply. */
        class SnapshotReply {

            /**
             * Constructs a new SnapshotReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SnapshotReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified SnapshotReply message. Does not implicitly {@link basekv.v1.SnapshotReply.verify|verify} messages.
             * @param message SnapshotReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SnapshotReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SnapshotReply & basekv.v1.SnapshotReply.$Shape} SnapshotReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SnapshotReply & basekv.v1.SnapshotReply.$Shape;
        }

        namespace SnapshotReply {

            /** Properties of a SnapshotReply. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SnapshotReply. */
            type $Shape = basekv.v1.SnapshotReply.$Properties;
        }

        /**
         * Properties of a ReadSnapshotRequest.
         * @deprecated Use basekv.v1.ReadSnapshotRequest.$Properties instead.
         */
        interface IReadSnapshotRequest extends basekv.v1.ReadSnapshotRequest.$Properties {
        }

        /** Represents a ReadSnapshotRequest. */
        class ReadSnapshotRequest {

            /**
             * Constructs a new ReadSnapshotRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ReadSnapshotRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ReadSnapshotRequest id. */
            id: string;

            /** ReadSnapshotRequest scan. */
            scan?: (basekv.v1.ScanRequest.$Properties|null);

            /**
             * Encodes the specified ReadSnapshotRequest message. Does not implicitly {@link basekv.v1.ReadSnapshotRequest.verify|verify} messages.
             * @param message ReadSnapshotRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ReadSnapshotRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReadSnapshotRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ReadSnapshotRequest & basekv.v1.ReadSnapshotRequest.$Shape} ReadSnapshotRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ReadSnapshotRequest & basekv.v1.ReadSnapshotRequest.$Shape;
        }

        namespace ReadSnapshotRequest {

            /** Properties of a ReadSnapshotRequest. */
            interface $Properties {

                /** ReadSnapshotRequest id */
                id?: (string|null);

                /** ReadSnapshotRequest scan */
                scan?: (basekv.v1.ScanRequest.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ReadSnapshotRequest. */
            type $Shape = basekv.v1.ReadSnapshotRequest.$Properties;
        }

        /**
         * Properties of a KeyValue.
         * @deprecated Use basekv.v1.KeyValue.$Properties instead.
         */
        interface IKeyValue extends basekv.v1.KeyValue.$Properties {
        }

        /** Represents a KeyValue. */
        class KeyValue {

            /**
             * Constructs a new KeyValue.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.KeyValue.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** KeyValue key. */
            key: Uint8Array;

            /** KeyValue value. */
            value: Uint8Array;

            /** KeyValue revision. */
            revision?: (number|null);

            /** KeyValue ttlMs. */
            ttlMs?: (number|null);

            /** KeyValue lease. */
            lease?: (basekv.v1.KeyAt.$Properties|null);

            /**
             * Encodes the specified KeyValue message. Does not implicitly {@link basekv.v1.KeyValue.verify|verify} messages.
             * @param message KeyValue message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.KeyValue.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeyValue message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.KeyValue & basekv.v1.KeyValue.$Shape} KeyValue
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.KeyValue & basekv.v1.KeyValue.$Shape;
        }

        namespace KeyValue {

            /** Properties of a KeyValue. */
            interface $Properties {

                /** KeyValue key */
                key?: (Uint8Array|null);

                /** KeyValue value */
                value?: (Uint8Array|null);

                /** KeyValue revision */
                revision?: (number|null);

                /** KeyValue ttlMs */
                ttlMs?: (number|null);

                /** KeyValue lease */
                lease?: (basekv.v1.KeyAt.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a KeyValue. */
            type $Shape = basekv.v1.KeyValue.$Properties;
        }

        /**
         * Properties of a KeySpan.
         * @deprecated Use basekv.v1.KeySpan.$Properties instead.
         */
        interface IKeySpan extends basekv.v1.KeySpan.$Properties {
        }

        /** Represents a KeySpan. */
        class KeySpan {

            /**
             * Constructs a new KeySpan.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.KeySpan.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** KeySpan start. */
            start?: (Uint8Array|null);

            /** KeySpan end. */
            end?: (Uint8Array|null);

            /**
             * Encodes the specified KeySpan message. Does not implicitly {@link basekv.v1.KeySpan.verify|verify} messages.
             * @param message KeySpan message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.KeySpan.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeySpan message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.KeySpan & basekv.v1.KeySpan.$Shape} KeySpan
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.KeySpan & basekv.v1.KeySpan.$Shape;
        }

        namespace KeySpan {

            /** Properties of a KeySpan. */
            interface $Properties {

                /** KeySpan start */
                start?: (Uint8Array|null);

                /** KeySpan end */
                end?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a KeySpan. */
            type $Shape = basekv.v1.KeySpan.$Properties;
        }

        /**
         * Properties of a KeyAt.
         * @deprecated Use basekv.v1.KeyAt.$Properties instead.
         */
        interface IKeyAt extends basekv.v1.KeyAt.$Properties {
        }

        /** Represents a KeyAt. */
        class KeyAt {

            /**
             * Constructs a new KeyAt.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.KeyAt.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** KeyAt key. */
            key: Uint8Array;

            /** KeyAt revision. */
            revision: number;

            /** KeyAt ttlMs. */
            ttlMs?: (number|null);

            /**
             * Encodes the specified KeyAt message. Does not implicitly {@link basekv.v1.KeyAt.verify|verify} messages.
             * @param message KeyAt message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.KeyAt.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeyAt message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.KeyAt & basekv.v1.KeyAt.$Shape} KeyAt
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.KeyAt & basekv.v1.KeyAt.$Shape;
        }

        namespace KeyAt {

            /** Properties of a KeyAt. */
            interface $Properties {

                /** KeyAt key */
                key?: (Uint8Array|null);

                /** KeyAt revision */
                revision?: (number|null);

                /** KeyAt ttlMs */
                ttlMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a KeyAt. */
            type $Shape = basekv.v1.KeyAt.$Properties;
        }

        /**
         * Properties of a CountReply.
         * @deprecated Use basekv.v1.CountReply.$Properties instead.
         */
        interface ICountReply extends basekv.v1.CountReply.$Properties {
        }

        /** Represents a CountReply. */
        class CountReply {

            /**
             * Constructs a new CountReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.CountReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CountReply count. */
            count: number;

            /**
             * Encodes the specified CountReply message. Does not implicitly {@link basekv.v1.CountReply.verify|verify} messages.
             * @param message CountReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.CountReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CountReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.CountReply & basekv.v1.CountReply.$Shape} CountReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.CountReply & basekv.v1.CountReply.$Shape;
        }

        namespace CountReply {

            /** Properties of a CountReply. */
            interface $Properties {

                /** CountReply count */
                count?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CountReply. */
            type $Shape = basekv.v1.CountReply.$Properties;
        }

        /**
         * Properties of a TxnCheck.
         * @deprecated Use basekv.v1.TxnCheck.$Properties instead.
         */
        interface ITxnCheck extends basekv.v1.TxnCheck.$Properties {
        }

        /** Represents a TxnCheck. */
        class TxnCheck {

            /**
             * Constructs a new TxnCheck.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.TxnCheck.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TxnCheck key. */
            key: Uint8Array;

            /** TxnCheck relation. */
            relation: basekv.v1.TxnCheck.Relation;

            /** TxnCheck revision. */
            revision?: (number|null);

            /** TxnCheck value. */
            value?: (Uint8Array|null);

            /** TxnCheck span. */
            span?: (basekv.v1.SpanCheck.$Properties|null);

            /** TxnCheck operand. */
            operand?: ("revision"|"value");

            /**
             * Encodes the specified TxnCheck message. Does not implicitly {@link basekv.v1.TxnCheck.verify|verify} messages.
             * @param message TxnCheck message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.TxnCheck.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TxnCheck message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.TxnCheck & basekv.v1.TxnCheck.$Shape} TxnCheck
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.TxnCheck & basekv.v1.TxnCheck.$Shape;
        }

        namespace TxnCheck {

            /** Properties of a TxnCheck. */
            interface $Properties {

                /** TxnCheck key */
                key?: (Uint8Array|null);

                /** TxnCheck relation */
                relation?: (basekv.v1.TxnCheck.Relation|null);

                /** TxnCheck revision */
                revision?: (number|null);

                /** TxnCheck value */
                value?: (Uint8Array|null);

                /** TxnCheck span */
                span?: (basekv.v1.SpanCheck.$Properties|null);

                /** TxnCheck operand */
                operand?: ("revision"|"value");

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Narrowed shape of a TxnCheck. */
            type $Shape = {
              key?: Uint8Array|null;
              relation?: basekv.v1.TxnCheck.Relation|null;
              revision?: number|null;
              value?: Uint8Array|null;
              span?: basekv.v1.SpanCheck.$Shape|null;
              $unknowns?: Uint8Array[];
            } & (
              ({ operand?: undefined; revision?: null; value?: null }|{ operand?: "revision"; revision: number; value?: null }|{ operand?: "value"; revision?: null; value: Uint8Array })
            );

            /** Relation enum. */
            enum Relation {

                /** EQ value */
                EQ = 0,

                /** NE value */
                NE = 1,

                /** LT value */
                LT = 2,

                /** GT value */
                GT = 3
            }
        }

        /**
         * Properties of a SpanCheck.
         * @deprecated Use basekv.v1.SpanCheck.$Properties instead.
         */
        interface ISpanCheck extends basekv.v1.SpanCheck.$Properties {
        }

        /** Represents a SpanCheck. */
        class SpanCheck {

            /**
             * Constructs a new SpanCheck.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SpanCheck.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SpanCheck span. */
            span?: (basekv.v1.KeySpan.$Properties|null);

            /** SpanCheck keys. */
            keys: basekv.v1.KeyAt.$Properties[];

            /**
             * Encodes the specified SpanCheck message. Does not implicitly {@link basekv.v1.SpanCheck.verify|verify} messages.
             * @param message SpanCheck message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SpanCheck.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SpanCheck message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SpanCheck & basekv.v1.SpanCheck.$Shape} SpanCheck
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SpanCheck & basekv.v1.SpanCheck.$Shape;
        }

        namespace SpanCheck {

            /** Properties of a SpanCheck. */
            interface $Properties {

                /** SpanCheck span */
                span?: (basekv.v1.KeySpan.$Properties|null);

                /** SpanCheck keys */
                keys?: (basekv.v1.KeyAt.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SpanCheck. */
            type $Shape = basekv.v1.SpanCheck.$Properties;
        }

        /**
         * Properties of a TxnWrite.
         * @deprecated Use basekv.v1.TxnWrite.$Properties instead.
         */
        interface ITxnWrite extends basekv.v1.TxnWrite.$Properties {
        }

        /** Represents a TxnWrite. */
        class TxnWrite {

            /**
             * Constructs a new TxnWrite.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.TxnWrite.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TxnWrite key. */
            key: Uint8Array;

            /** TxnWrite value. */
            value?: (Uint8Array|null);

            /** TxnWrite ttlMs. */
            ttlMs?: (number|null);

            /** TxnWrite lease. */
            lease?: (basekv.v1.KeyAt.$Properties|null);

            /** TxnWrite increment. */
            increment?: (basekv.v1.IncrementRequest.$Properties|null);

            /** TxnWrite putKeepTtl. */
            putKeepTtl?: (basekv.v1.PutRequest.$Properties|null);

            /** TxnWrite lifetime. */
            lifetime?: ("ttlMs"|"lease");

            /**
             * Encodes the specified TxnWrite message. Does not implicitly {@link basekv.v1.TxnWrite.verify|verify} messages.
             * @param message TxnWrite message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.TxnWrite.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TxnWrite message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.TxnWrite & basekv.v1.TxnWrite.$Shape} TxnWrite
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.TxnWrite & basekv.v1.TxnWrite.$Shape;
        }

        namespace TxnWrite {

            /** Properties of a TxnWrite. */
            interface $Properties {

                /** TxnWrite key */
                key?: (Uint8Array|null);

                /** TxnWrite value */
                value?: (Uint8Array|null);

                /** TxnWrite ttlMs */
                ttlMs?: (number|null);

                /** TxnWrite lease */
                lease?: (basekv.v1.KeyAt.$Properties|null);

                /** TxnWrite increment */
                increment?: (basekv.v1.IncrementRequest.$Properties|null);

                /** TxnWrite putKeepTtl */
                putKeepTtl?: (basekv.v1.PutRequest.$Properties|null);

                /** TxnWrite lifetime */
                lifetime?: ("ttlMs"|"lease");

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Narrowed shape of a TxnWrite. */
            type $Shape = {
              key?: Uint8Array|null;
              value?: Uint8Array|null;
              ttlMs?: number|null;
              lease?: basekv.v1.KeyAt.$Shape|null;
              increment?: basekv.v1.IncrementRequest.$Shape|null;
              putKeepTtl?: basekv.v1.PutRequest.$Shape|null;
              $unknowns?: Uint8Array[];
            } & (
              ({ lifetime?: undefined; ttlMs?: null; lease?: null }|{ lifetime?: "ttlMs"; ttlMs: number; lease?: null }|{ lifetime?: "lease"; ttlMs?: null; lease: basekv.v1.KeyAt.$Shape })
            );
        }

        /**
         * Properties of a TxnRequest.
         * @deprecated Use basekv.v1.TxnRequest.$Properties instead.
         */
        interface ITxnRequest extends basekv.v1.TxnRequest.$Properties {
        }

        /** Represents a TxnRequest. */
        class TxnRequest {

            /**
             * Constructs a new TxnRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.TxnRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TxnRequest checks. */
            checks: basekv.v1.TxnCheck.$Properties[];

            /** TxnRequest writes. */
            writes: basekv.v1.TxnWrite.$Properties[];

            /** TxnRequest otherwise. */
            otherwise: basekv.v1.TxnWrite.$Properties[];

            /** TxnRequest gets. */
            gets: Uint8Array[];

            /** TxnRequest yieldToWaiters. */
            yieldToWaiters: boolean;

            /** TxnRequest turn. */
            turn?: (basekv.v1.TxnTurn.$Properties|null);

            /**
             * Encodes the specified TxnRequest message. Does not implicitly {@link basekv.v1.TxnRequest.verify|verify} messages.
             * @param message TxnRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.TxnRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TxnRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.TxnRequest & basekv.v1.TxnRequest.$Shape} TxnRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.TxnRequest & basekv.v1.TxnRequest.$Shape;
        }

        namespace TxnRequest {

            /** Properties of a TxnRequest. */
            interface $Properties {

                /** TxnRequest checks */
                checks?: (basekv.v1.TxnCheck.$Properties[]|null);

                /** TxnRequest writes */
                writes?: (basekv.v1.TxnWrite.$Properties[]|null);

                /** TxnRequest otherwise */
                otherwise?: (basekv.v1.TxnWrite.$Properties[]|null);

                /** TxnRequest gets */
                gets?: (Uint8Array[]|null);

                /** TxnRequest yieldToWaiters */
                yieldToWaiters?: (boolean|null);

                /** TxnRequest turn */
                turn?: (basekv.v1.TxnTurn.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a TxnRequest. */
            type $Shape = {
              checks?: basekv.v1.TxnCheck.$Shape[]|null;
              writes?: basekv.v1.TxnWrite.$Shape[]|null;
              otherwise?: basekv.v1.TxnWrite.$Shape[]|null;
              gets?: Uint8Array[]|null;
              yieldToWaiters?: boolean|null;
              turn?: basekv.v1.TxnTurn.$Shape|null;
              $unknowns?: Uint8Array[];
            };
        }

        /**
         * Properties of a TxnTurn.
         * @deprecated Use basekv.v1.TxnTurn.$Properties instead.
         */
        interface ITxnTurn extends basekv.v1.TxnTurn.$Properties {
        }

        /** Represents a TxnTurn. */
        class TxnTurn {

            /**
             * Constructs a new TxnTurn.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.TxnTurn.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TxnTurn ticket. */
            ticket: number;

            /** TxnTurn yieldsAt. */
            yieldsAt: Uint8Array;

            /** TxnTurn writeOnlyTicket. */
            writeOnlyTicket?: (number|null);

            /**
             * Encodes the specified TxnTurn message. Does not implicitly {@link basekv.v1.TxnTurn.verify|verify} messages.
             * @param message TxnTurn message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.TxnTurn.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TxnTurn message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.TxnTurn & basekv.v1.TxnTurn.$Shape} TxnTurn
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.TxnTurn & basekv.v1.TxnTurn.$Shape;
        }

        namespace TxnTurn {

            /** Properties of a TxnTurn. */
            interface $Properties {

                /** TxnTurn ticket */
                ticket?: (number|null);

                /** TxnTurn yieldsAt */
                yieldsAt?: (Uint8Array|null);

                /** TxnTurn writeOnlyTicket */
                writeOnlyTicket?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a TxnTurn. */
            type $Shape = basekv.v1.TxnTurn.$Properties;
        }

        /**
         * Properties of a TxnConflict.
         * @deprecated Use basekv.v1.TxnConflict.$Properties instead.
         */
        interface ITxnConflict extends basekv.v1.TxnConflict.$Properties {
        }

        /** Represents a TxnConflict. */
        class TxnConflict {

            /**
             * Constructs a new TxnConflict.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.TxnConflict.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TxnConflict key. */
            key: Uint8Array;

            /** TxnConflict hasWaiters. */
            hasWaiters: boolean;

            /**
             * Encodes the specified TxnConflict message. Does not implicitly {@link basekv.v1.TxnConflict.verify|verify} messages.
             * @param message TxnConflict message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.TxnConflict.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TxnConflict message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.TxnConflict & basekv.v1.TxnConflict.$Shape} TxnConflict
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.TxnConflict & basekv.v1.TxnConflict.$Shape;
        }

        namespace TxnConflict {

            /** Properties of a TxnConflict. */
            interface $Properties {

                /** TxnConflict key */
                key?: (Uint8Array|null);

                /** TxnConflict hasWaiters */
                hasWaiters?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a TxnConflict. */
            type $Shape = basekv.v1.TxnConflict.$Properties;
        }

        /**
         * Properties of a TxnReply.
         * @deprecated Use basekv.v1.TxnReply.$Properties instead.
         */
        interface ITxnReply extends basekv.v1.TxnReply.$Properties {
        }

        /** Represents a TxnReply. */
        class TxnReply {

            /**
             * Constructs a new TxnReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.TxnReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TxnReply succeeded. */
            succeeded: boolean;

            /** TxnReply revision. */
            revision: number;

            /** TxnReply gets. */
            gets: basekv.v1.GetReply.$Properties[];

            /** TxnReply conflict. */
            conflict?: (basekv.v1.TxnConflict.$Properties|null);

            /**
             * Encodes the specified TxnReply message. Does not implicitly {@link basekv.v1.TxnReply.verify|verify} messages.
             * @param message TxnReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.TxnReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TxnReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.TxnReply & basekv.v1.TxnReply.$Shape} TxnReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.TxnReply & basekv.v1.TxnReply.$Shape;
        }

        namespace TxnReply {

            /** Properties of a TxnReply. */
            interface $Properties {

                /** TxnReply succeeded */
                succeeded?: (boolean|null);

                /** TxnReply revision */
                revision?: (number|null);

                /** TxnReply gets */
                gets?: (basekv.v1.GetReply.$Properties[]|null);

                /** TxnReply conflict */
                conflict?: (basekv.v1.TxnConflict.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a TxnReply. */
            type $Shape = basekv.v1.TxnReply.$Properties;
        }

        /**
         * Properties of an IncrementRequest.
         * @deprecated Use basekv.v1.IncrementRequest.$Properties instead.
         */
        interface IIncrementRequest extends basekv.v1.IncrementRequest.$Properties {
        }

        /** Represents an IncrementRequest. */
        class IncrementRequest {

            /**
             * Constructs a new IncrementRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.IncrementRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** IncrementRequest key. */
            key: Uint8Array;

            /** IncrementRequest delta. */
            delta?: (number|null);

            /** IncrementRequest ttlMs. */
            ttlMs?: (number|null);

            /**
             * Encodes the specified IncrementRequest message. Does not implicitly {@link basekv.v1.IncrementRequest.verify|verify} messages.
             * @param message IncrementRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.IncrementRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an IncrementRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.IncrementRequest & basekv.v1.IncrementRequest.$Shape} IncrementRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.IncrementRequest & basekv.v1.IncrementRequest.$Shape;
        }

        namespace IncrementRequest {

            /** Properties of an IncrementRequest. */
            interface $Properties {

                /** IncrementRequest key */
                key?: (Uint8Array|null);

                /** IncrementRequest delta */
                delta?: (number|null);

                /** IncrementRequest ttlMs */
                ttlMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an IncrementRequest. */
            type $Shape = basekv.v1.IncrementRequest.$Properties;
        }

        /**
         * Properties of an IncrementReply.
         * @deprecated Use basekv.v1.IncrementReply.$Properties instead.
         */
        interface IIncrementReply extends basekv.v1.IncrementReply.$Properties {
        }

        /** Represents an IncrementReply. */
        class IncrementReply {

            /**
             * Constructs a new IncrementReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.IncrementReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** IncrementReply value. */
            value: number;

            /** IncrementReply revision. */
            revision: number;

            /**
             * Encodes the specified IncrementReply message. Does not implicitly {@link basekv.v1.IncrementReply.verify|verify} messages.
             * @param message IncrementReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.IncrementReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an IncrementReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.IncrementReply & basekv.v1.IncrementReply.$Shape} IncrementReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.IncrementReply & basekv.v1.IncrementReply.$Shape;
        }

        namespace IncrementReply {

            /** Properties of an IncrementReply. */
            interface $Properties {

                /** IncrementReply value */
                value?: (number|null);

                /** IncrementReply revision */
                revision?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an IncrementReply. */
            type $Shape = basekv.v1.IncrementReply.$Properties;
        }

        /**
         * Properties of an AwaitLockRequest.
         * @deprecated Use basekv.v1.AwaitLockRequest.$Properties instead.
         */
        interface IAwaitLockRequest extends basekv.v1.AwaitLockRequest.$Properties {
        }

        /** Represents an AwaitLockRequest. */
        class AwaitLockRequest {

            /**
             * Constructs a new AwaitLockRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.AwaitLockRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** AwaitLockRequest key. */
            key: Uint8Array;

            /** AwaitLockRequest ticket. */
            ticket: number;

            /** AwaitLockRequest holdMs. */
            holdMs: number;

            /** AwaitLockRequest span. */
            span?: (basekv.v1.KeySpan.$Properties|null);

            /** AwaitLockRequest onlyWrites. */
            onlyWrites: boolean;

            /**
             * Encodes the specified AwaitLockRequest message. Does not implicitly {@link basekv.v1.AwaitLockRequest.verify|verify} messages.
             * @param message AwaitLockRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.AwaitLockRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AwaitLockRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.AwaitLockRequest & basekv.v1.AwaitLockRequest.$Shape} AwaitLockRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.AwaitLockRequest & basekv.v1.AwaitLockRequest.$Shape;
        }

        namespace AwaitLockRequest {

            /** Properties of an AwaitLockRequest. */
            interface $Properties {

                /** AwaitLockRequest key */
                key?: (Uint8Array|null);

                /** AwaitLockRequest ticket */
                ticket?: (number|null);

                /** AwaitLockRequest holdMs */
                holdMs?: (number|null);

                /** AwaitLockRequest span */
                span?: (basekv.v1.KeySpan.$Properties|null);

                /** AwaitLockRequest onlyWrites */
                onlyWrites?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an AwaitLockRequest. */
            type $Shape = basekv.v1.AwaitLockRequest.$Properties;
        }

        /**
         * Properties of an AwaitLockReply.
         * @deprecated Use basekv.v1.AwaitLockReply.$Properties instead.
         */
        interface IAwaitLockReply extends basekv.v1.AwaitLockReply.$Properties {
        }

        /** Represents an AwaitLockReply. */
        class AwaitLockReply {

            /**
             * Constructs a new AwaitLockReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.AwaitLockReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** AwaitLockReply ticket. */
            ticket: number;

            /** AwaitLockReply isNext. */
            isNext: boolean;

            /** AwaitLockReply rest. */
            rest?: (Uint8Array|null);

            /**
             * Encodes the specified AwaitLockReply message. Does not implicitly {@link basekv.v1.AwaitLockReply.verify|verify} messages.
             * @param message AwaitLockReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.AwaitLockReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AwaitLockReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.AwaitLockReply & basekv.v1.AwaitLockReply.$Shape} AwaitLockReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.AwaitLockReply & basekv.v1.AwaitLockReply.$Shape;
        }

        namespace AwaitLockReply {

            /** Properties of an AwaitLockReply. */
            interface $Properties {

                /** AwaitLockReply ticket */
                ticket?: (number|null);

                /** AwaitLockReply isNext */
                isNext?: (boolean|null);

                /** AwaitLockReply rest */
                rest?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an AwaitLockReply. */
            type $Shape = basekv.v1.AwaitLockReply.$Properties;
        }

        /**
         * Properties of a RenewReply.
         * @deprecated Use basekv.v1.RenewReply.$Properties instead.
         */
        interface IRenewReply extends basekv.v1.RenewReply.$Properties {
        }

        /** Represents a RenewReply. */
        class RenewReply {

            /**
             * Constructs a new RenewReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.RenewReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RenewReply alive. */
            alive: boolean;

            /** RenewReply ttlMs. */
            ttlMs: number;

            /**
             * Encodes the specified RenewReply message. Does not implicitly {@link basekv.v1.RenewReply.verify|verify} messages.
             * @param message RenewReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.RenewReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RenewReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.RenewReply & basekv.v1.RenewReply.$Shape} RenewReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.RenewReply & basekv.v1.RenewReply.$Shape;
        }

        namespace RenewReply {

            /** Properties of a RenewReply. */
            interface $Properties {

                /** RenewReply alive */
                alive?: (boolean|null);

                /** RenewReply ttlMs */
                ttlMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RenewReply. */
            type $Shape = basekv.v1.RenewReply.$Properties;
        }

        /**
         * Properties of a RemoveRequest.
         * @deprecated Use basekv.v1.RemoveRequest.$Properties instead.
         */
        interface IRemoveRequest extends basekv.v1.RemoveRequest.$Properties {
        }

        /** Represents a RemoveRequest. */
        class RemoveRequest {

            /**
             * Constructs a new RemoveRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.RemoveRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RemoveRequest keys. */
            keys: basekv.v1.KeyAt.$Properties[];

            /**
             * Encodes the specified RemoveRequest message. Does not implicitly {@link basekv.v1.RemoveRequest.verify|verify} messages.
             * @param message RemoveRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.RemoveRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RemoveRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.RemoveRequest & basekv.v1.RemoveRequest.$Shape} RemoveRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.RemoveRequest & basekv.v1.RemoveRequest.$Shape;
        }

        namespace RemoveRequest {

            /** Properties of a RemoveRequest. */
            interface $Properties {

                /** RemoveRequest keys */
                keys?: (basekv.v1.KeyAt.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RemoveRequest. */
            type $Shape = basekv.v1.RemoveRequest.$Properties;
        }

        /**
         * Properties of a RemoveReply.
         * @deprecated Use basekv.v1.RemoveReply.$Properties instead.
         */
        interface IRemoveReply extends basekv.v1.RemoveReply.$Properties {
        }

        /** Represents a RemoveReply. */
        class RemoveReply {

            /**
             * Constructs a new RemoveReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.RemoveReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RemoveReply count. */
            count: number;

            /** RemoveReply handled. */
            handled: number;

            /**
             * Encodes the specified RemoveReply message. Does not implicitly {@link basekv.v1.RemoveReply.verify|verify} messages.
             * @param message RemoveReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.RemoveReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RemoveReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.RemoveReply & basekv.v1.RemoveReply.$Shape} RemoveReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.RemoveReply & basekv.v1.RemoveReply.$Shape;
        }

        namespace RemoveReply {

            /** Properties of a RemoveReply. */
            interface $Properties {

                /** RemoveReply count */
                count?: (number|null);

                /** RemoveReply handled */
                handled?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RemoveReply. */
            type $Shape = basekv.v1.RemoveReply.$Properties;
        }

        /**
         * Properties of a DeleteRangeRequest.
         * @deprecated Use basekv.v1.DeleteRangeRequest.$Properties instead.
         */
        interface IDeleteRangeRequest extends basekv.v1.DeleteRangeRequest.$Properties {
        }

        /** Represents a DeleteRangeRequest. */
        class DeleteRangeRequest {

            /**
             * Constructs a new DeleteRangeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.DeleteRangeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DeleteRangeRequest start. */
            start?: (Uint8Array|null);

            /** DeleteRangeRequest end. */
            end?: (Uint8Array|null);

            /** DeleteRangeRequest all. */
            all: boolean;

            /**
             * Encodes the specified DeleteRangeRequest message. Does not implicitly {@link basekv.v1.DeleteRangeRequest.verify|verify} messages.
             * @param message DeleteRangeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.DeleteRangeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DeleteRangeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.DeleteRangeRequest & basekv.v1.DeleteRangeRequest.$Shape} DeleteRangeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.DeleteRangeRequest & basekv.v1.DeleteRangeRequest.$Shape;
        }

        namespace DeleteRangeRequest {

            /** Properties of a DeleteRangeRequest. */
            interface $Properties {

                /** DeleteRangeRequest start */
                start?: (Uint8Array|null);

                /** DeleteRangeRequest end */
                end?: (Uint8Array|null);

                /** DeleteRangeRequest all */
                all?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DeleteRangeRequest. */
            type $Shape = basekv.v1.DeleteRangeRequest.$Properties;
        }

        /**
         * Properties of a DeletedPage.
         * @deprecated Use basekv.v1.DeletedPage.$Properties instead.
         */
        interface IDeletedPage extends basekv.v1.DeletedPage.$Properties {
        }

        /** Represents a DeletedPage. */
        class DeletedPage {

            /**
             * Constructs a new DeletedPage.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.DeletedPage.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DeletedPage count. */
            count: number;

            /** DeletedPage next. */
            next?: (Uint8Array|null);

            /**
             * Encodes the specified DeletedPage message. Does not implicitly {@link basekv.v1.DeletedPage.verify|verify} messages.
             * @param message DeletedPage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.DeletedPage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DeletedPage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.DeletedPage & basekv.v1.DeletedPage.$Shape} DeletedPage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.DeletedPage & basekv.v1.DeletedPage.$Shape;
        }

        namespace DeletedPage {

            /** Properties of a DeletedPage. */
            interface $Properties {

                /** DeletedPage count */
                count?: (number|null);

                /** DeletedPage next */
                next?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DeletedPage. */
            type $Shape = basekv.v1.DeletedPage.$Properties;
        }

        /**
         * Properties of a WatchRequest.
         * @deprecated Use basekv.v1.WatchRequest.$Properties instead.
         */
        interface IWatchRequest extends basekv.v1.WatchRequest.$Properties {
        }

        /** Represents a WatchRequest. */
        class WatchRequest {

            /**
             * Constructs a new WatchRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.WatchRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** WatchRequest span. */
            span?: (basekv.v1.KeySpan.$Properties|null);

            /** WatchRequest cursor. */
            cursor: Uint8Array;

            /** WatchRequest initial. */
            initial: boolean;

            /** WatchRequest keepMs. */
            keepMs: number;

            /** WatchRequest boundaries. */
            boundaries: boolean;

            /**
             * Encodes the specified WatchRequest message. Does not implicitly {@link basekv.v1.WatchRequest.verify|verify} messages.
             * @param message WatchRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.WatchRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WatchRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.WatchRequest & basekv.v1.WatchRequest.$Shape} WatchRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.WatchRequest & basekv.v1.WatchRequest.$Shape;
        }

        namespace WatchRequest {

            /** Properties of a WatchRequest. */
            interface $Properties {

                /** WatchRequest span */
                span?: (basekv.v1.KeySpan.$Properties|null);

                /** WatchRequest cursor */
                cursor?: (Uint8Array|null);

                /** WatchRequest initial */
                initial?: (boolean|null);

                /** WatchRequest keepMs */
                keepMs?: (number|null);

                /** WatchRequest boundaries */
                boundaries?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a WatchRequest. */
            type $Shape = basekv.v1.WatchRequest.$Properties;
        }

        /**
         * Properties of a WatchPage.
         * @deprecated Use basekv.v1.WatchPage.$Properties instead.
         */
        interface IWatchPage extends basekv.v1.WatchPage.$Properties {
        }

        /** Represents a WatchPage. */
        class WatchPage {

            /**
             * Constructs a new WatchPage.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.WatchPage.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** WatchPage events. */
            events: basekv.v1.WatchEvent.$Properties[];

            /** WatchPage cursor. */
            cursor: Uint8Array;

            /** WatchPage caughtUp. */
            caughtUp: boolean;

            /** WatchPage interruption. */
            interruption: string;

            /** WatchPage connecting. */
            connecting: boolean;

            /** WatchPage reportsBoundaries. */
            reportsBoundaries: boolean;

            /** WatchPage boundary. */
            boundary?: (basekv.v1.WatchBoundary.$Properties|null);

            /**
             * Encodes the specified WatchPage message. Does not implicitly {@link basekv.v1.WatchPage.verify|verify} messages.
             * @param message WatchPage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.WatchPage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WatchPage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.WatchPage & basekv.v1.WatchPage.$Shape} WatchPage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.WatchPage & basekv.v1.WatchPage.$Shape;
        }

        namespace WatchPage {

            /** Properties of a WatchPage. */
            interface $Properties {

                /** WatchPage events */
                events?: (basekv.v1.WatchEvent.$Properties[]|null);

                /** WatchPage cursor */
                cursor?: (Uint8Array|null);

                /** WatchPage caughtUp */
                caughtUp?: (boolean|null);

                /** WatchPage interruption */
                interruption?: (string|null);

                /** WatchPage connecting */
                connecting?: (boolean|null);

                /** WatchPage reportsBoundaries */
                reportsBoundaries?: (boolean|null);

                /** WatchPage boundary */
                boundary?: (basekv.v1.WatchBoundary.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a WatchPage. */
            type $Shape = basekv.v1.WatchPage.$Properties;
        }

        /**
         * Properties of a WatchBoundary.
         * @deprecated Use basekv.v1.WatchBoundary.$Properties instead.
         */
        interface IWatchBoundary extends basekv.v1.WatchBoundary.$Properties {
        }

        /** Represents a WatchBoundary. */
        class WatchBoundary {

            /**
             * Constructs a new WatchBoundary.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.WatchBoundary.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** WatchBoundary pending. */
            pending: basekv.v1.KeyAt.$Properties[];

            /**
             * Encodes the specified WatchBoundary message. Does not implicitly {@link basekv.v1.WatchBoundary.verify|verify} messages.
             * @param message WatchBoundary message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.WatchBoundary.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WatchBoundary message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.WatchBoundary & basekv.v1.WatchBoundary.$Shape} WatchBoundary
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.WatchBoundary & basekv.v1.WatchBoundary.$Shape;
        }

        namespace WatchBoundary {

            /** Properties of a WatchBoundary. */
            interface $Properties {

                /** WatchBoundary pending */
                pending?: (basekv.v1.KeyAt.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a WatchBoundary. */
            type $Shape = basekv.v1.WatchBoundary.$Properties;
        }

        /**
         * Properties of a WatchEvent.
         * @deprecated Use basekv.v1.WatchEvent.$Properties instead.
         */
        interface IWatchEvent extends basekv.v1.WatchEvent.$Properties {
        }

        /** Represents a WatchEvent. */
        class WatchEvent {

            /**
             * Constructs a new WatchEvent.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.WatchEvent.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** WatchEvent key. */
            key: Uint8Array;

            /** WatchEvent value. */
            value?: (Uint8Array|null);

            /** WatchEvent revision. */
            revision: number;

            /** WatchEvent expired. */
            expired: boolean;

            /** WatchEvent position. */
            position: number;

            /**
             * Encodes the specified WatchEvent message. Does not implicitly {@link basekv.v1.WatchEvent.verify|verify} messages.
             * @param message WatchEvent message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.WatchEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WatchEvent message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.WatchEvent & basekv.v1.WatchEvent.$Shape} WatchEvent
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.WatchEvent & basekv.v1.WatchEvent.$Shape;
        }

        namespace WatchEvent {

            /** Properties of a WatchEvent. */
            interface $Properties {

                /** WatchEvent key */
                key?: (Uint8Array|null);

                /** WatchEvent value */
                value?: (Uint8Array|null);

                /** WatchEvent revision */
                revision?: (number|null);

                /** WatchEvent expired */
                expired?: (boolean|null);

                /** WatchEvent position */
                position?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a WatchEvent. */
            type $Shape = basekv.v1.WatchEvent.$Properties;
        }

        /**
         * Properties of a CallRequest.
         * @deprecated Use basekv.v1.CallRequest.$Properties instead.
         */
        interface ICallRequest extends basekv.v1.CallRequest.$Properties {
        }

        /** Represents a CallRequest. */
        class CallRequest {

            /**
             * Constructs a new CallRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.CallRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CallRequest key. */
            key: Uint8Array;

            /** CallRequest kind. */
            kind: number;

            /** CallRequest write. */
            write: boolean;

            /** CallRequest consistency. */
            consistency: basekv.v1.Consistency;

            /** CallRequest body. */
            body: Uint8Array;

            /**
             * Encodes the specified CallRequest message. Does not implicitly {@link basekv.v1.CallRequest.verify|verify} messages.
             * @param message CallRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.CallRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CallRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.CallRequest & basekv.v1.CallRequest.$Shape} CallRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.CallRequest & basekv.v1.CallRequest.$Shape;
        }

        namespace CallRequest {

            /** Properties of a CallRequest. */
            interface $Properties {

                /** CallRequest key */
                key?: (Uint8Array|null);

                /** CallRequest kind */
                kind?: (number|null);

                /** CallRequest write */
                write?: (boolean|null);

                /** CallRequest consistency */
                consistency?: (basekv.v1.Consistency|null);

                /** CallRequest body */
                body?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CallRequest. */
            type $Shape = basekv.v1.CallRequest.$Properties;
        }

        /**
         * Properties of a PipelineRequest.
         * @deprecated Use basekv.v1.PipelineRequest.$Properties instead.
         */
        interface IPipelineRequest extends basekv.v1.PipelineRequest.$Properties {
        }

        /** Represents a PipelineRequest. */
        class PipelineRequest {

            /**
             * Constructs a new PipelineRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.PipelineRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** PipelineRequest ops. */
            ops: basekv.v1.PipelineOp.$Properties[];

            /**
             * Encodes the specified PipelineRequest message. Does not implicitly {@link basekv.v1.PipelineRequest.verify|verify} messages.
             * @param message PipelineRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.PipelineRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PipelineRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.PipelineRequest & basekv.v1.PipelineRequest.$Shape} PipelineRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.PipelineRequest & basekv.v1.PipelineRequest.$Shape;
        }

        namespace PipelineRequest {

            /** Properties of a PipelineRequest. */
            interface $Properties {

                /** PipelineRequest ops */
                ops?: (basekv.v1.PipelineOp.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a PipelineRequest. */
            type $Shape = {
              ops?: basekv.v1.PipelineOp.$Shape[]|null;
              $unknowns?: Uint8Array[];
            };
        }

        /**
         * Properties of a PipelineOp.
         * @deprecated Use basekv.v1.PipelineOp.$Properties instead.
         */
        interface IPipelineOp extends basekv.v1.PipelineOp.$Properties {
        }

        /** Represents a PipelineOp. */
        class PipelineOp {

            /**
             * Constructs a new PipelineOp.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.PipelineOp.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** PipelineOp id. */
            id: number;

            /** PipelineOp put. */
            put?: (basekv.v1.PutRequest.$Properties|null);

            /** PipelineOp get. */
            get?: (basekv.v1.GetRequest.$Properties|null);

            /** PipelineOp delete. */
            delete?: (basekv.v1.DeleteRequest.$Properties|null);

            /** PipelineOp compareAndSet. */
            compareAndSet?: (basekv.v1.CompareAndSetRequest.$Properties|null);

            /** PipelineOp batch. */
            batch?: (basekv.v1.BatchRequest.$Properties|null);

            /** PipelineOp scan. */
            scan?: (basekv.v1.ScanRequest.$Properties|null);

            /** PipelineOp call. */
            call?: (basekv.v1.CallRequest.$Properties|null);

            /** PipelineOp txn. */
            txn?: (basekv.v1.TxnRequest.$Properties|null);

            /** PipelineOp renew. */
            renew?: (basekv.v1.KeyAt.$Properties|null);

            /** PipelineOp remove. */
            remove?: (basekv.v1.RemoveRequest.$Properties|null);

            /** PipelineOp increment. */
            increment?: (basekv.v1.IncrementRequest.$Properties|null);

            /** PipelineOp readSnapshot. */
            readSnapshot?: (basekv.v1.ReadSnapshotRequest.$Properties|null);

            /** PipelineOp deleteRange. */
            deleteRange?: (basekv.v1.DeleteRangeRequest.$Properties|null);

            /** PipelineOp sequence. */
            sequence: number;

            /** PipelineOp seen. */
            seen: number;

            /** PipelineOp retry. */
            retry: boolean;

            /** PipelineOp timeoutMs. */
            timeoutMs: number;

            /** PipelineOp op. */
            op?: ("put"|"get"|"delete"|"compareAndSet"|"batch"|"scan"|"call"|"txn"|"renew"|"remove"|"increment"|"readSnapshot"|"deleteRange");

            /**
             * Encodes the specified PipelineOp message. Does not implicitly {@link basekv.v1.PipelineOp.verify|verify} messages.
             * @param message PipelineOp message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.PipelineOp.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PipelineOp message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.PipelineOp & basekv.v1.PipelineOp.$Shape} PipelineOp
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.PipelineOp & basekv.v1.PipelineOp.$Shape;
        }

        namespace PipelineOp {

            /** Properties of a PipelineOp. */
            interface $Properties {

                /** PipelineOp id */
                id?: (number|null);

                /** PipelineOp put */
                put?: (basekv.v1.PutRequest.$Properties|null);

                /** PipelineOp get */
                get?: (basekv.v1.GetRequest.$Properties|null);

                /** PipelineOp delete */
                "delete"?: (basekv.v1.DeleteRequest.$Properties|null);

                /** PipelineOp compareAndSet */
                compareAndSet?: (basekv.v1.CompareAndSetRequest.$Properties|null);

                /** PipelineOp batch */
                batch?: (basekv.v1.BatchRequest.$Properties|null);

                /** PipelineOp scan */
                scan?: (basekv.v1.ScanRequest.$Properties|null);

                /** PipelineOp call */
                call?: (basekv.v1.CallRequest.$Properties|null);

                /** PipelineOp txn */
                txn?: (basekv.v1.TxnRequest.$Properties|null);

                /** PipelineOp renew */
                renew?: (basekv.v1.KeyAt.$Properties|null);

                /** PipelineOp remove */
                remove?: (basekv.v1.RemoveRequest.$Properties|null);

                /** PipelineOp increment */
                increment?: (basekv.v1.IncrementRequest.$Properties|null);

                /** PipelineOp readSnapshot */
                readSnapshot?: (basekv.v1.ReadSnapshotRequest.$Properties|null);

                /** PipelineOp deleteRange */
                deleteRange?: (basekv.v1.DeleteRangeRequest.$Properties|null);

                /** PipelineOp sequence */
                sequence?: (number|null);

                /** PipelineOp seen */
                seen?: (number|null);

                /** PipelineOp retry */
                retry?: (boolean|null);

                /** PipelineOp timeoutMs */
                timeoutMs?: (number|null);

                /** PipelineOp op */
                op?: ("put"|"get"|"delete"|"compareAndSet"|"batch"|"scan"|"call"|"txn"|"renew"|"remove"|"increment"|"readSnapshot"|"deleteRange");

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Narrowed shape of a PipelineOp. */
            type $Shape = {
              id?: number|null;
              put?: basekv.v1.PutRequest.$Shape|null;
              get?: basekv.v1.GetRequest.$Shape|null;
              "delete"?: basekv.v1.DeleteRequest.$Shape|null;
              compareAndSet?: basekv.v1.CompareAndSetRequest.$Shape|null;
              batch?: basekv.v1.BatchRequest.$Shape|null;
              scan?: basekv.v1.ScanRequest.$Shape|null;
              call?: basekv.v1.CallRequest.$Shape|null;
              txn?: basekv.v1.TxnRequest.$Shape|null;
              renew?: basekv.v1.KeyAt.$Shape|null;
              remove?: basekv.v1.RemoveRequest.$Shape|null;
              increment?: basekv.v1.IncrementRequest.$Shape|null;
              readSnapshot?: basekv.v1.ReadSnapshotRequest.$Shape|null;
              deleteRange?: basekv.v1.DeleteRangeRequest.$Shape|null;
              sequence?: number|null;
              seen?: number|null;
              retry?: boolean|null;
              timeoutMs?: number|null;
              $unknowns?: Uint8Array[];
            } & (
              ({ op?: undefined; put?: null; get?: null; "delete"?: null; compareAndSet?: null; batch?: null; scan?: null; call?: null; txn?: null; renew?: null; remove?: null; increment?: null; readSnapshot?: null; deleteRange?: null }|{ op?: "put"; put: basekv.v1.PutRequest.$Shape; get?: null; "delete"?: null; compareAndSet?: null; batch?: null; scan?: null; call?: null; txn?: null; renew?: null; remove?: null; increment?: null; readSnapshot?: null; deleteRange?: null }|{ op?: "get"; put?: null; get: basekv.v1.GetRequest.$Shape; "delete"?: null; compareAndSet?: null; batch?: null; scan?: null; call?: null; txn?: null; renew?: null; remove?: null; increment?: null; readSnapshot?: null; deleteRange?: null }|{ op?: "delete"; put?: null; get?: null; "delete": basekv.v1.DeleteRequest.$Shape; compareAndSet?: null; batch?: null; scan?: null; call?: null; txn?: null; renew?: null; remove?: null; increment?: null; readSnapshot?: null; deleteRange?: null }|{ op?: "compareAndSet"; put?: null; get?: null; "delete"?: null; compareAndSet: basekv.v1.CompareAndSetRequest.$Shape; batch?: null; scan?: null; call?: null; txn?: null; renew?: null; remove?: null; increment?: null; readSnapshot?: null; deleteRange?: null }|{ op?: "batch"; put?: null; get?: null; "delete"?: null; compareAndSet?: null; batch: basekv.v1.BatchRequest.$Shape; scan?: null; call?: null; txn?: null; renew?: null; remove?: null; increment?: null; readSnapshot?: null; deleteRange?: null }|{ op?: "scan"; put?: null; get?: null; "delete"?: null; compareAndSet?: null; batch?: null; scan: basekv.v1.ScanRequest.$Shape; call?: null; txn?: null; renew?: null; remove?: null; increment?: null; readSnapshot?: null; deleteRange?: null }|{ op?: "call"; put?: null; get?: null; "delete"?: null; compareAndSet?: null; batch?: null; scan?: null; call: basekv.v1.CallRequest.$Shape; txn?: null; renew?: null; remove?: null; increment?: null; readSnapshot?: null; deleteRange?: null }|{ op?: "txn"; put?: null; get?: null; "delete"?: null; compareAndSet?: null; batch?: null; scan?: null; call?: null; txn: basekv.v1.TxnRequest.$Shape; renew?: null; remove?: null; increment?: null; readSnapshot?: null; deleteRange?: null }|{ op?: "renew"; put?: null; get?: null; "delete"?: null; compareAndSet?: null; batch?: null; scan?: null; call?: null; txn?: null; renew: basekv.v1.KeyAt.$Shape; remove?: null; increment?: null; readSnapshot?: null; deleteRange?: null }|{ op?: "remove"; put?: null; get?: null; "delete"?: null; compareAndSet?: null; batch?: null; scan?: null; call?: null; txn?: null; renew?: null; remove: basekv.v1.RemoveRequest.$Shape; increment?: null; readSnapshot?: null; deleteRange?: null }|{ op?: "increment"; put?: null; get?: null; "delete"?: null; compareAndSet?: null; batch?: null; scan?: null; call?: null; txn?: null; renew?: null; remove?: null; increment: basekv.v1.IncrementRequest.$Shape; readSnapshot?: null; deleteRange?: null }|{ op?: "readSnapshot"; put?: null; get?: null; "delete"?: null; compareAndSet?: null; batch?: null; scan?: null; call?: null; txn?: null; renew?: null; remove?: null; increment?: null; readSnapshot: basekv.v1.ReadSnapshotRequest.$Shape; deleteRange?: null }|{ op?: "deleteRange"; put?: null; get?: null; "delete"?: null; compareAndSet?: null; batch?: null; scan?: null; call?: null; txn?: null; renew?: null; remove?: null; increment?: null; readSnapshot?: null; deleteRange: basekv.v1.DeleteRangeRequest.$Shape })
            );
        }

        /** ReplyCode enum. */
        enum ReplyCode {

            /** OK value */
            OK = 0,

            /** BAD_VERSION value */
            BAD_VERSION = 1,

            /** TRY_LATER value */
            TRY_LATER = 2,

            /** BAD_REQUEST value */
            BAD_REQUEST = 3,

            /** INTERNAL_ERROR value */
            INTERNAL_ERROR = 4,

            /** OUTCOME_UNKNOWN value */
            OUTCOME_UNKNOWN = 5,

            /** NO_SPACE value */
            NO_SPACE = 6,

            /** CORRUPT value */
            CORRUPT = 7,

            /** UNIMPLEMENTED value */
            UNIMPLEMENTED = 8,

            /** LEASE_ENDED value */
            LEASE_ENDED = 9,

            /** PERMISSION_DENIED value */
            PERMISSION_DENIED = 10,

            /** HISTORY_LOST value */
            HISTORY_LOST = 11
        }

        /**
         * Properties of a PipelineReply.
         * @deprecated Use basekv.v1.PipelineReply.$Properties instead.
         */
        interface IPipelineReply extends basekv.v1.PipelineReply.$Properties {
        }

        /** Represents a PipelineReply. */
        class PipelineReply {

            /**
             * Constructs a new PipelineReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.PipelineReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** PipelineReply results. */
            results: basekv.v1.PipelineResult.$Properties[];

            /**
             * Encodes the specified PipelineReply message. Does not implicitly {@link basekv.v1.PipelineReply.verify|verify} messages.
             * @param message PipelineReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.PipelineReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PipelineReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.PipelineReply & basekv.v1.PipelineReply.$Shape} PipelineReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.PipelineReply & basekv.v1.PipelineReply.$Shape;
        }

        namespace PipelineReply {

            /** Properties of a PipelineReply. */
            interface $Properties {

                /** PipelineReply results */
                results?: (basekv.v1.PipelineResult.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a PipelineReply. */
            type $Shape = basekv.v1.PipelineReply.$Properties;
        }

        /**
         * Properties of a PipelineResult.
         * @deprecated Use basekv.v1.PipelineResult.$Properties instead.
         */
        interface IPipelineResult extends basekv.v1.PipelineResult.$Properties {
        }

        /** Represents a PipelineResult. */
        class PipelineResult {

            /**
             * Constructs a new PipelineResult.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.PipelineResult.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** PipelineResult id. */
            id: number;

            /** PipelineResult code. */
            code: basekv.v1.ReplyCode;

            /** PipelineResult message. */
            message: string;

            /** PipelineResult hint. */
            hint: string;

            /** PipelineResult reply. */
            reply: Uint8Array;

            /** PipelineResult leader. */
            leader: string;

            /** PipelineResult position. */
            position?: (number|null);

            /** PipelineResult reason. */
            reason: string;

            /**
             * Encodes the specified PipelineResult message. Does not implicitly {@link basekv.v1.PipelineResult.verify|verify} messages.
             * @param message PipelineResult message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.PipelineResult.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PipelineResult message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.PipelineResult & basekv.v1.PipelineResult.$Shape} PipelineResult
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.PipelineResult & basekv.v1.PipelineResult.$Shape;
        }

        namespace PipelineResult {

            /** Properties of a PipelineResult. */
            interface $Properties {

                /** PipelineResult id */
                id?: (number|null);

                /** PipelineResult code */
                code?: (basekv.v1.ReplyCode|null);

                /** PipelineResult message */
                message?: (string|null);

                /** PipelineResult hint */
                hint?: (string|null);

                /** PipelineResult reply */
                reply?: (Uint8Array|null);

                /** PipelineResult leader */
                leader?: (string|null);

                /** PipelineResult position */
                position?: (number|null);

                /** PipelineResult reason */
                reason?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a PipelineResult. */
            type $Shape = basekv.v1.PipelineResult.$Properties;
        }

        /**
         * Properties of a CursorReference.
         * @deprecated Use basekv.v1.CursorReference.$Properties instead.
         */
        interface ICursorReference extends basekv.v1.CursorReference.$Properties {
        }

        /** Represents a CursorReference. */
        class CursorReference {

            /**
             * Constructs a new CursorReference.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.CursorReference.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CursorReference base. */
            base: Uint8Array;

            /** CursorReference steps. */
            steps: number[];

            /** CursorReference literals. */
            literals: Uint8Array;

            /**
             * Encodes the specified CursorReference message. Does not implicitly {@link basekv.v1.CursorReference.verify|verify} messages.
             * @param message CursorReference message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.CursorReference.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CursorReference message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.CursorReference & basekv.v1.CursorReference.$Shape} CursorReference
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.CursorReference & basekv.v1.CursorReference.$Shape;
        }

        namespace CursorReference {

            /** Properties of a CursorReference. */
            interface $Properties {

                /** CursorReference base */
                base?: (Uint8Array|null);

                /** CursorReference steps */
                steps?: (number[]|null);

                /** CursorReference literals */
                literals?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CursorReference. */
            type $Shape = basekv.v1.CursorReference.$Properties;
        }

        /**
         * Properties of a KeepCursorBase.
         * @deprecated Use basekv.v1.KeepCursorBase.$Properties instead.
         */
        interface IKeepCursorBase extends basekv.v1.KeepCursorBase.$Properties {
        }

        /** Represents a KeepCursorBase. */
        class KeepCursorBase {

            /**
             * Constructs a new KeepCursorBase.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.KeepCursorBase.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** KeepCursorBase cursor. */
            cursor: Uint8Array;

            /** KeepCursorBase replaces. */
            replaces: Uint8Array;

            /**
             * Encodes the specified KeepCursorBase message. Does not implicitly {@link basekv.v1.KeepCursorBase.verify|verify} messages.
             * @param message KeepCursorBase message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.KeepCursorBase.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeepCursorBase message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.KeepCursorBase & basekv.v1.KeepCursorBase.$Shape} KeepCursorBase
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.KeepCursorBase & basekv.v1.KeepCursorBase.$Shape;
        }

        namespace KeepCursorBase {

            /** Properties of a KeepCursorBase. */
            interface $Properties {

                /** KeepCursorBase cursor */
                cursor?: (Uint8Array|null);

                /** KeepCursorBase replaces */
                replaces?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a KeepCursorBase. */
            type $Shape = basekv.v1.KeepCursorBase.$Properties;
        }

        /**
         * Properties of a GossipProbeRequest.
         * @deprecated Use basekv.v1.GossipProbeRequest.$Properties instead.
         */
        interface IGossipProbeRequest extends basekv.v1.GossipProbeRequest.$Properties {
        }

        /** Represents a GossipProbeRequest. */
        class GossipProbeRequest {

            /**
             * Constructs a new GossipProbeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.GossipProbeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified GossipProbeRequest message. Does not implicitly {@link basekv.v1.GossipProbeRequest.verify|verify} messages.
             * @param message GossipProbeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.GossipProbeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GossipProbeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.GossipProbeRequest & basekv.v1.GossipProbeRequest.$Shape} GossipProbeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.GossipProbeRequest & basekv.v1.GossipProbeRequest.$Shape;
        }

        namespace GossipProbeRequest {

            /** Properties of a GossipProbeRequest. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a GossipProbeRequest. */
            type $Shape = basekv.v1.GossipProbeRequest.$Properties;
        }

        /**
         * Properties of a GossipProbeReply.
         * @deprecated Use basekv.v1.GossipProbeReply.$Properties instead.
         */
        interface IGossipProbeReply extends basekv.v1.GossipProbeReply.$Properties {
        }

        /** Represents a GossipProbeReply. */
        class GossipProbeReply {

            /**
             * Constructs a new GossipProbeReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.GossipProbeReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** GossipProbeReply hostId. */
            hostId: string;

            /**
             * Encodes the specified GossipProbeReply message. Does not implicitly {@link basekv.v1.GossipProbeReply.verify|verify} messages.
             * @param message GossipProbeReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.GossipProbeReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GossipProbeReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.GossipProbeReply & basekv.v1.GossipProbeReply.$Shape} GossipProbeReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.GossipProbeReply & basekv.v1.GossipProbeReply.$Shape;
        }

        namespace GossipProbeReply {

            /** Properties of a GossipProbeReply. */
            interface $Properties {

                /** GossipProbeReply hostId */
                hostId?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a GossipProbeReply. */
            type $Shape = basekv.v1.GossipProbeReply.$Properties;
        }

        /**
         * Properties of a GossipSyncRequest.
         * @deprecated Use basekv.v1.GossipSyncRequest.$Properties instead.
         */
        interface IGossipSyncRequest extends basekv.v1.GossipSyncRequest.$Properties {
        }

        /** Represents a GossipSyncRequest. */
        class GossipSyncRequest {

            /**
             * Constructs a new GossipSyncRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.GossipSyncRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** GossipSyncRequest table. */
            table: Uint8Array;

            /**
             * Encodes the specified GossipSyncRequest message. Does not implicitly {@link basekv.v1.GossipSyncRequest.verify|verify} messages.
             * @param message GossipSyncRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.GossipSyncRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GossipSyncRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.GossipSyncRequest & basekv.v1.GossipSyncRequest.$Shape} GossipSyncRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.GossipSyncRequest & basekv.v1.GossipSyncRequest.$Shape;
        }

        namespace GossipSyncRequest {

            /** Properties of a GossipSyncRequest. */
            interface $Properties {

                /** GossipSyncRequest table */
                table?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a GossipSyncRequest. */
            type $Shape = basekv.v1.GossipSyncRequest.$Properties;
        }

        /**
         * Properties of a GossipSyncReply.
         * @deprecated Use basekv.v1.GossipSyncReply.$Properties instead.
         */
        interface IGossipSyncReply extends basekv.v1.GossipSyncReply.$Properties {
        }

        /** Represents a GossipSyncReply. */
        class GossipSyncReply {

            /**
             * Constructs a new GossipSyncReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.GossipSyncReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** GossipSyncReply table. */
            table: Uint8Array;

            /** GossipSyncReply refused. */
            refused: string;

            /**
             * Encodes the specified GossipSyncReply message. Does not implicitly {@link basekv.v1.GossipSyncReply.verify|verify} messages.
             * @param message GossipSyncReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.GossipSyncReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GossipSyncReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.GossipSyncReply & basekv.v1.GossipSyncReply.$Shape} GossipSyncReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.GossipSyncReply & basekv.v1.GossipSyncReply.$Shape;
        }

        namespace GossipSyncReply {

            /** Properties of a GossipSyncReply. */
            interface $Properties {

                /** GossipSyncReply table */
                table?: (Uint8Array|null);

                /** GossipSyncReply refused */
                refused?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a GossipSyncReply. */
            type $Shape = basekv.v1.GossipSyncReply.$Properties;
        }

        /**
         * Properties of a GossipDeliverRequest.
         * @deprecated Use basekv.v1.GossipDeliverRequest.$Properties instead.
         */
        interface IGossipDeliverRequest extends basekv.v1.GossipDeliverRequest.$Properties {
        }

        /** Represents a GossipDeliverRequest. */
        class GossipDeliverRequest {

            /**
             * Constructs a new GossipDeliverRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.GossipDeliverRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** GossipDeliverRequest from. */
            from: string;

            /** GossipDeliverRequest message. */
            message: Uint8Array;

            /**
             * Encodes the specified GossipDeliverRequest message. Does not implicitly {@link basekv.v1.GossipDeliverRequest.verify|verify} messages.
             * @param message GossipDeliverRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.GossipDeliverRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GossipDeliverRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.GossipDeliverRequest & basekv.v1.GossipDeliverRequest.$Shape} GossipDeliverRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.GossipDeliverRequest & basekv.v1.GossipDeliverRequest.$Shape;
        }

        namespace GossipDeliverRequest {

            /** Properties of a GossipDeliverRequest. */
            interface $Properties {

                /** GossipDeliverRequest from */
                from?: (string|null);

                /** GossipDeliverRequest message */
                message?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a GossipDeliverRequest. */
            type $Shape = basekv.v1.GossipDeliverRequest.$Properties;
        }

        /**
         * Properties of a GossipDeliverReply.
         * @deprecated Use basekv.v1.GossipDeliverReply.$Properties instead.
         */
        interface IGossipDeliverReply extends basekv.v1.GossipDeliverReply.$Properties {
        }

        /** Represents a GossipDeliverReply. */
        class GossipDeliverReply {

            /**
             * Constructs a new GossipDeliverReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.GossipDeliverReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified GossipDeliverReply message. Does not implicitly {@link basekv.v1.GossipDeliverReply.verify|verify} messages.
             * @param message GossipDeliverReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.GossipDeliverReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GossipDeliverReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.GossipDeliverReply & basekv.v1.GossipDeliverReply.$Shape} GossipDeliverReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.GossipDeliverReply & basekv.v1.GossipDeliverReply.$Shape;
        }

        namespace GossipDeliverReply {

            /** Properties of a GossipDeliverReply. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a GossipDeliverReply. */
            type $Shape = basekv.v1.GossipDeliverReply.$Properties;
        }

        /**
         * Properties of a GossipFoundRequest.
         * @deprecated Use basekv.v1.GossipFoundRequest.$Properties instead.
         */
        interface IGossipFoundRequest extends basekv.v1.GossipFoundRequest.$Properties {
        }

        /** Represents a GossipFoundRequest. */
        class GossipFoundRequest {

            /**
             * Constructs a new GossipFoundRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.GossipFoundRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** GossipFoundRequest question. */
            question: Uint8Array;

            /**
             * Encodes the specified GossipFoundRequest message. Does not implicitly {@link basekv.v1.GossipFoundRequest.verify|verify} messages.
             * @param message GossipFoundRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.GossipFoundRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GossipFoundRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.GossipFoundRequest & basekv.v1.GossipFoundRequest.$Shape} GossipFoundRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.GossipFoundRequest & basekv.v1.GossipFoundRequest.$Shape;
        }

        namespace GossipFoundRequest {

            /** Properties of a GossipFoundRequest. */
            interface $Properties {

                /** GossipFoundRequest question */
                question?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a GossipFoundRequest. */
            type $Shape = basekv.v1.GossipFoundRequest.$Properties;
        }

        /**
         * Properties of a GossipFoundReply.
         * @deprecated Use basekv.v1.GossipFoundReply.$Properties instead.
         */
        interface IGossipFoundReply extends basekv.v1.GossipFoundReply.$Properties {
        }

        /** Represents a GossipFoundReply. */
        class GossipFoundReply {

            /**
             * Constructs a new GossipFoundReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.GossipFoundReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** GossipFoundReply answer. */
            answer: Uint8Array;

            /**
             * Encodes the specified GossipFoundReply message. Does not implicitly {@link basekv.v1.GossipFoundReply.verify|verify} messages.
             * @param message GossipFoundReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.GossipFoundReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GossipFoundReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.GossipFoundReply & basekv.v1.GossipFoundReply.$Shape} GossipFoundReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.GossipFoundReply & basekv.v1.GossipFoundReply.$Shape;
        }

        namespace GossipFoundReply {

            /** Properties of a GossipFoundReply. */
            interface $Properties {

                /** GossipFoundReply answer */
                answer?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a GossipFoundReply. */
            type $Shape = basekv.v1.GossipFoundReply.$Properties;
        }

        /**
         * Properties of a FoundingQuestion.
         * @deprecated Use basekv.v1.FoundingQuestion.$Properties instead.
         */
        interface IFoundingQuestion extends basekv.v1.FoundingQuestion.$Properties {
        }

        /** Represents a FoundingQuestion. */
        class FoundingQuestion {

            /**
             * Constructs a new FoundingQuestion.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.FoundingQuestion.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FoundingQuestion host. */
            host: string;

            /** FoundingQuestion service. */
            service: string;

            /** FoundingQuestion ballot. */
            ballot?: (basekv.v1.FoundingBallot.$Properties|null);

            /** FoundingQuestion first. */
            first?: (basekv.v1.FirstRange.$Properties|null);

            /**
             * Encodes the specified FoundingQuestion message. Does not implicitly {@link basekv.v1.FoundingQuestion.verify|verify} messages.
             * @param message FoundingQuestion message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.FoundingQuestion.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FoundingQuestion message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.FoundingQuestion & basekv.v1.FoundingQuestion.$Shape} FoundingQuestion
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.FoundingQuestion & basekv.v1.FoundingQuestion.$Shape;
        }

        namespace FoundingQuestion {

            /** Properties of a FoundingQuestion. */
            interface $Properties {

                /** FoundingQuestion host */
                host?: (string|null);

                /** FoundingQuestion service */
                service?: (string|null);

                /** FoundingQuestion ballot */
                ballot?: (basekv.v1.FoundingBallot.$Properties|null);

                /** FoundingQuestion first */
                first?: (basekv.v1.FirstRange.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FoundingQuestion. */
            type $Shape = basekv.v1.FoundingQuestion.$Properties;
        }

        /**
         * Properties of a FoundingBallot.
         * @deprecated Use basekv.v1.FoundingBallot.$Properties instead.
         */
        interface IFoundingBallot extends basekv.v1.FoundingBallot.$Properties {
        }

        /** Represents a FoundingBallot. */
        class FoundingBallot {

            /**
             * Constructs a new FoundingBallot.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.FoundingBallot.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FoundingBallot round. */
            round: number;

            /** FoundingBallot host. */
            host: string;

            /**
             * Encodes the specified FoundingBallot message. Does not implicitly {@link basekv.v1.FoundingBallot.verify|verify} messages.
             * @param message FoundingBallot message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.FoundingBallot.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FoundingBallot message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.FoundingBallot & basekv.v1.FoundingBallot.$Shape} FoundingBallot
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.FoundingBallot & basekv.v1.FoundingBallot.$Shape;
        }

        namespace FoundingBallot {

            /** Properties of a FoundingBallot. */
            interface $Properties {

                /** FoundingBallot round */
                round?: (number|null);

                /** FoundingBallot host */
                host?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FoundingBallot. */
            type $Shape = basekv.v1.FoundingBallot.$Properties;
        }

        /**
         * Properties of a FirstRange.
         * @deprecated Use basekv.v1.FirstRange.$Properties instead.
         */
        interface IFirstRange extends basekv.v1.FirstRange.$Properties {
        }

        /** Represents a FirstRange. */
        class FirstRange {

            /**
             * Constructs a new FirstRange.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.FirstRange.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FirstRange range. */
            range: string;

            /** FirstRange voters. */
            voters: string[];

            /**
             * Encodes the specified FirstRange message. Does not implicitly {@link basekv.v1.FirstRange.verify|verify} messages.
             * @param message FirstRange message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.FirstRange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FirstRange message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.FirstRange & basekv.v1.FirstRange.$Shape} FirstRange
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.FirstRange & basekv.v1.FirstRange.$Shape;
        }

        namespace FirstRange {

            /** Properties of a FirstRange. */
            interface $Properties {

                /** FirstRange range */
                range?: (string|null);

                /** FirstRange voters */
                voters?: (string[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FirstRange. */
            type $Shape = basekv.v1.FirstRange.$Properties;
        }

        /**
         * Properties of a FoundingAnswer.
         * @deprecated Use basekv.v1.FoundingAnswer.$Properties instead.
         */
        interface IFoundingAnswer extends basekv.v1.FoundingAnswer.$Properties {
        }

        /** Represents a FoundingAnswer. */
        class FoundingAnswer {

            /**
             * Constructs a new FoundingAnswer.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.FoundingAnswer.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FoundingAnswer host. */
            host: string;

            /** FoundingAnswer store. */
            store: string;

            /** FoundingAnswer expect. */
            expect: number;

            /** FoundingAnswer seeds. */
            seeds: string[];

            /** FoundingAnswer epoch. */
            epoch: string;

            /** FoundingAnswer promised. */
            promised?: (basekv.v1.FoundingBallot.$Properties|null);

            /** FoundingAnswer acceptedBallot. */
            acceptedBallot?: (basekv.v1.FoundingBallot.$Properties|null);

            /** FoundingAnswer accepted. */
            accepted?: (basekv.v1.FirstRange.$Properties|null);

            /** FoundingAnswer decided. */
            decided?: (basekv.v1.FirstRange.$Properties|null);

            /**
             * Encodes the specified FoundingAnswer message. Does not implicitly {@link basekv.v1.FoundingAnswer.verify|verify} messages.
             * @param message FoundingAnswer message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.FoundingAnswer.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FoundingAnswer message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.FoundingAnswer & basekv.v1.FoundingAnswer.$Shape} FoundingAnswer
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.FoundingAnswer & basekv.v1.FoundingAnswer.$Shape;
        }

        namespace FoundingAnswer {

            /** Properties of a FoundingAnswer. */
            interface $Properties {

                /** FoundingAnswer host */
                host?: (string|null);

                /** FoundingAnswer store */
                store?: (string|null);

                /** FoundingAnswer expect */
                expect?: (number|null);

                /** FoundingAnswer seeds */
                seeds?: (string[]|null);

                /** FoundingAnswer epoch */
                epoch?: (string|null);

                /** FoundingAnswer promised */
                promised?: (basekv.v1.FoundingBallot.$Properties|null);

                /** FoundingAnswer acceptedBallot */
                acceptedBallot?: (basekv.v1.FoundingBallot.$Properties|null);

                /** FoundingAnswer accepted */
                accepted?: (basekv.v1.FirstRange.$Properties|null);

                /** FoundingAnswer decided */
                decided?: (basekv.v1.FirstRange.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FoundingAnswer. */
            type $Shape = basekv.v1.FoundingAnswer.$Properties;
        }

        /**
         * Properties of a GossipChooseRequest.
         * @deprecated Use basekv.v1.GossipChooseRequest.$Properties instead.
         */
        interface IGossipChooseRequest extends basekv.v1.GossipChooseRequest.$Properties {
        }

        /** Represents a GossipChooseRequest. */
        class GossipChooseRequest {

            /**
             * Constructs a new GossipChooseRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.GossipChooseRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** GossipChooseRequest from. */
            from: string;

            /** GossipChooseRequest choices. */
            choices: Uint8Array;

            /**
             * Encodes the specified GossipChooseRequest message. Does not implicitly {@link basekv.v1.GossipChooseRequest.verify|verify} messages.
             * @param message GossipChooseRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.GossipChooseRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GossipChooseRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.GossipChooseRequest & basekv.v1.GossipChooseRequest.$Shape} GossipChooseRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.GossipChooseRequest & basekv.v1.GossipChooseRequest.$Shape;
        }

        namespace GossipChooseRequest {

            /** Properties of a GossipChooseRequest. */
            interface $Properties {

                /** GossipChooseRequest from */
                from?: (string|null);

                /** GossipChooseRequest choices */
                choices?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a GossipChooseRequest. */
            type $Shape = basekv.v1.GossipChooseRequest.$Properties;
        }

        /**
         * Properties of a GossipChooseReply.
         * @deprecated Use basekv.v1.GossipChooseReply.$Properties instead.
         */
        interface IGossipChooseReply extends basekv.v1.GossipChooseReply.$Properties {
        }

        /** Represents a GossipChooseReply. */
        class GossipChooseReply {

            /**
             * Constructs a new GossipChooseReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.GossipChooseReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** GossipChooseReply choices. */
            choices: Uint8Array;

            /**
             * Encodes the specified GossipChooseReply message. Does not implicitly {@link basekv.v1.GossipChooseReply.verify|verify} messages.
             * @param message GossipChooseReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.GossipChooseReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GossipChooseReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.GossipChooseReply & basekv.v1.GossipChooseReply.$Shape} GossipChooseReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.GossipChooseReply & basekv.v1.GossipChooseReply.$Shape;
        }

        namespace GossipChooseReply {

            /** Properties of a GossipChooseReply. */
            interface $Properties {

                /** GossipChooseReply choices */
                choices?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a GossipChooseReply. */
            type $Shape = basekv.v1.GossipChooseReply.$Properties;
        }

        /** InboxResult enum. */
        enum InboxResult {

            /** INBOX_DONE value */
            INBOX_DONE = 0,

            /** NO_SESSION value */
            NO_SESSION = 1,

            /** CONFLICT value */
            CONFLICT = 2,

            /** ABSENT value */
            ABSENT = 3,

            /** LIMIT_REACHED value */
            LIMIT_REACHED = 4,

            /** INBOX_ELSEWHERE value */
            INBOX_ELSEWHERE = 5
        }

        /**
         * Properties of a SessionVersion.
         * @deprecated Use basekv.v1.SessionVersion.$Properties instead.
         */
        interface ISessionVersion extends basekv.v1.SessionVersion.$Properties {
        }

        /** Represents a SessionVersion. */
        class SessionVersion {

            /**
             * Constructs a new SessionVersion.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SessionVersion.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SessionVersion incarnation. */
            incarnation: number;

            /** SessionVersion mod. */
            mod: number;

            /**
             * Encodes the specified SessionVersion message. Does not implicitly {@link basekv.v1.SessionVersion.verify|verify} messages.
             * @param message SessionVersion message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SessionVersion.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SessionVersion message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SessionVersion & basekv.v1.SessionVersion.$Shape} SessionVersion
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SessionVersion & basekv.v1.SessionVersion.$Shape;
        }

        namespace SessionVersion {

            /** Properties of a SessionVersion. */
            interface $Properties {

                /** SessionVersion incarnation */
                incarnation?: (number|null);

                /** SessionVersion mod */
                mod?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SessionVersion. */
            type $Shape = basekv.v1.SessionVersion.$Properties;
        }

        /**
         * Properties of a Session.
         * @deprecated Use basekv.v1.Session.$Properties instead.
         */
        interface ISession extends basekv.v1.Session.$Properties {
        }

        /** Represents a Session. */
        class Session {

            /**
             * Constructs a new Session.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.Session.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Session version. */
            version?: (basekv.v1.SessionVersion.$Properties|null);

            /** Session createdMs. */
            createdMs: number;

            /** Session detachedMs. */
            detachedMs: number;

            /** Session expirySeconds. */
            expirySeconds: number;

            /** Session broker. */
            broker: string;

            /** Session queueMax. */
            queueMax: number;

            /** Session dropOldest. */
            dropOldest: boolean;

            /** Session subscriptions. */
            subscriptions: number;

            /** Session subscriptionsAboveQos0. */
            subscriptionsAboveQos0: number;

            /** Session stamp. */
            stamp: number;

            /** Session qos0. */
            qos0?: (basekv.v1.Queue.$Properties|null);

            /** Session qos12. */
            qos12?: (basekv.v1.Queue.$Properties|null);

            /** Session endedMs. */
            endedMs: number;

            /** Session allowsBacklog. */
            allowsBacklog: boolean;

            /**
             * Encodes the specified Session message. Does not implicitly {@link basekv.v1.Session.verify|verify} messages.
             * @param message Session message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.Session.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Session message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.Session & basekv.v1.Session.$Shape} Session
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.Session & basekv.v1.Session.$Shape;
        }

        namespace Session {

            /** Properties of a Session. */
            interface $Properties {

                /** Session version */
                version?: (basekv.v1.SessionVersion.$Properties|null);

                /** Session createdMs */
                createdMs?: (number|null);

                /** Session detachedMs */
                detachedMs?: (number|null);

                /** Session expirySeconds */
                expirySeconds?: (number|null);

                /** Session broker */
                broker?: (string|null);

                /** Session queueMax */
                queueMax?: (number|null);

                /** Session dropOldest */
                dropOldest?: (boolean|null);

                /** Session subscriptions */
                subscriptions?: (number|null);

                /** Session subscriptionsAboveQos0 */
                subscriptionsAboveQos0?: (number|null);

                /** Session stamp */
                stamp?: (number|null);

                /** Session qos0 */
                qos0?: (basekv.v1.Queue.$Properties|null);

                /** Session qos12 */
                qos12?: (basekv.v1.Queue.$Properties|null);

                /** Session endedMs */
                endedMs?: (number|null);

                /** Session allowsBacklog */
                allowsBacklog?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Session. */
            type $Shape = basekv.v1.Session.$Properties;
        }

        /**
         * Properties of a Queue.
         * @deprecated Use basekv.v1.Queue.$Properties instead.
         */
        interface IQueue extends basekv.v1.Queue.$Properties {
        }

        /** Represents a Queue. */
        class Queue {

            /**
             * Constructs a new Queue.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.Queue.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Queue start. */
            start: number;

            /** Queue next. */
            next: number;

            /** Queue count. */
            count: number;

            /** Queue dropped. */
            dropped: number;

            /** Queue expiresMs. */
            expiresMs: number;

            /**
             * Encodes the specified Queue message. Does not implicitly {@link basekv.v1.Queue.verify|verify} messages.
             * @param message Queue message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.Queue.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Queue message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.Queue & basekv.v1.Queue.$Shape} Queue
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.Queue & basekv.v1.Queue.$Shape;
        }

        namespace Queue {

            /** Properties of a Queue. */
            interface $Properties {

                /** Queue start */
                start?: (number|null);

                /** Queue next */
                next?: (number|null);

                /** Queue count */
                count?: (number|null);

                /** Queue dropped */
                dropped?: (number|null);

                /** Queue expiresMs */
                expiresMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Queue. */
            type $Shape = basekv.v1.Queue.$Properties;
        }

        /**
         * Properties of a SessionReply.
         * @deprecated Use basekv.v1.SessionReply.$Properties instead.
         */
        interface ISessionReply extends basekv.v1.SessionReply.$Properties {
        }

        /** Represents a SessionReply. */
        class SessionReply {

            /**
             * Constructs a new SessionReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SessionReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SessionReply result. */
            result: basekv.v1.InboxResult;

            /** SessionReply session. */
            session?: (basekv.v1.Session.$Properties|null);

            /**
             * Encodes the specified SessionReply message. Does not implicitly {@link basekv.v1.SessionReply.verify|verify} messages.
             * @param message SessionReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SessionReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SessionReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SessionReply & basekv.v1.SessionReply.$Shape} SessionReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SessionReply & basekv.v1.SessionReply.$Shape;
        }

        namespace SessionReply {

            /** Properties of a SessionReply. */
            interface $Properties {

                /** SessionReply result */
                result?: (basekv.v1.InboxResult|null);

                /** SessionReply session */
                session?: (basekv.v1.Session.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SessionReply. */
            type $Shape = basekv.v1.SessionReply.$Properties;
        }

        /**
         * Properties of an InboxDefaults.
         * @deprecated Use basekv.v1.InboxDefaults.$Properties instead.
         */
        interface IInboxDefaults extends basekv.v1.InboxDefaults.$Properties {
        }

        /** Represents an InboxDefaults. */
        class InboxDefaults {

            /**
             * Constructs a new InboxDefaults.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.InboxDefaults.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** InboxDefaults queueMax. */
            queueMax: number;

            /** InboxDefaults subscriptionsMax. */
            subscriptionsMax: number;

            /** InboxDefaults incomingMax. */
            incomingMax: number;

            /**
             * Encodes the specified InboxDefaults message. Does not implicitly {@link basekv.v1.InboxDefaults.verify|verify} messages.
             * @param message InboxDefaults message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.InboxDefaults.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an InboxDefaults message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.InboxDefaults & basekv.v1.InboxDefaults.$Shape} InboxDefaults
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.InboxDefaults & basekv.v1.InboxDefaults.$Shape;
        }

        namespace InboxDefaults {

            /** Properties of an InboxDefaults. */
            interface $Properties {

                /** InboxDefaults queueMax */
                queueMax?: (number|null);

                /** InboxDefaults subscriptionsMax */
                subscriptionsMax?: (number|null);

                /** InboxDefaults incomingMax */
                incomingMax?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an InboxDefaults. */
            type $Shape = basekv.v1.InboxDefaults.$Properties;
        }

        /**
         * Properties of an AttachRequest.
         * @deprecated Use basekv.v1.AttachRequest.$Properties instead.
         */
        interface IAttachRequest extends basekv.v1.AttachRequest.$Properties {
        }

        /** Represents an AttachRequest. */
        class AttachRequest {

            /**
             * Constructs a new AttachRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.AttachRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** AttachRequest tenant. */
            tenant: string;

            /** AttachRequest client. */
            client: string;

            /** AttachRequest broker. */
            broker: string;

            /** AttachRequest clean. */
            clean: boolean;

            /** AttachRequest expirySeconds. */
            expirySeconds: number;

            /** AttachRequest queueMax. */
            queueMax: number;

            /** AttachRequest dropOldest. */
            dropOldest: boolean;

            /** AttachRequest nowMs. */
            nowMs: number;

            /** AttachRequest expiresAttached. */
            expiresAttached: boolean;

            /** AttachRequest rewrites. */
            rewrites: boolean;

            /** AttachRequest allowsBacklog. */
            allowsBacklog: boolean;

            /** AttachRequest callerMs. */
            callerMs: number;

            /** AttachRequest defaults. */
            defaults?: (basekv.v1.InboxDefaults.$Properties|null);

            /**
             * Encodes the specified AttachRequest message. Does not implicitly {@link basekv.v1.AttachRequest.verify|verify} messages.
             * @param message AttachRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.AttachRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AttachRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.AttachRequest & basekv.v1.AttachRequest.$Shape} AttachRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.AttachRequest & basekv.v1.AttachRequest.$Shape;
        }

        namespace AttachRequest {

            /** Properties of an AttachRequest. */
            interface $Properties {

                /** AttachRequest tenant */
                tenant?: (string|null);

                /** AttachRequest client */
                client?: (string|null);

                /** AttachRequest broker */
                broker?: (string|null);

                /** AttachRequest clean */
                clean?: (boolean|null);

                /** AttachRequest expirySeconds */
                expirySeconds?: (number|null);

                /** AttachRequest queueMax */
                queueMax?: (number|null);

                /** AttachRequest dropOldest */
                dropOldest?: (boolean|null);

                /** AttachRequest nowMs */
                nowMs?: (number|null);

                /** AttachRequest expiresAttached */
                expiresAttached?: (boolean|null);

                /** AttachRequest rewrites */
                rewrites?: (boolean|null);

                /** AttachRequest allowsBacklog */
                allowsBacklog?: (boolean|null);

                /** AttachRequest callerMs */
                callerMs?: (number|null);

                /** AttachRequest defaults */
                defaults?: (basekv.v1.InboxDefaults.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an AttachRequest. */
            type $Shape = basekv.v1.AttachRequest.$Properties;
        }

        /**
         * Properties of a DetachRequest.
         * @deprecated Use basekv.v1.DetachRequest.$Properties instead.
         */
        interface IDetachRequest extends basekv.v1.DetachRequest.$Properties {
        }

        /** Represents a DetachRequest. */
        class DetachRequest {

            /**
             * Constructs a new DetachRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.DetachRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DetachRequest tenant. */
            tenant: string;

            /** DetachRequest client. */
            client: string;

            /** DetachRequest version. */
            version?: (basekv.v1.SessionVersion.$Properties|null);

            /** DetachRequest expirySeconds. */
            expirySeconds?: (number|null);

            /** DetachRequest nowMs. */
            nowMs: number;

            /** DetachRequest callerMs. */
            callerMs: number;

            /**
             * Encodes the specified DetachRequest message. Does not implicitly {@link basekv.v1.DetachRequest.verify|verify} messages.
             * @param message DetachRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.DetachRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DetachRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.DetachRequest & basekv.v1.DetachRequest.$Shape} DetachRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.DetachRequest & basekv.v1.DetachRequest.$Shape;
        }

        namespace DetachRequest {

            /** Properties of a DetachRequest. */
            interface $Properties {

                /** DetachRequest tenant */
                tenant?: (string|null);

                /** DetachRequest client */
                client?: (string|null);

                /** DetachRequest version */
                version?: (basekv.v1.SessionVersion.$Properties|null);

                /** DetachRequest expirySeconds */
                expirySeconds?: (number|null);

                /** DetachRequest nowMs */
                nowMs?: (number|null);

                /** DetachRequest callerMs */
                callerMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DetachRequest. */
            type $Shape = basekv.v1.DetachRequest.$Properties;
        }

        /**
         * Properties of a DeleteSessionRequest.
         * @deprecated Use basekv.v1.DeleteSessionRequest.$Properties instead.
         */
        interface IDeleteSessionRequest extends basekv.v1.DeleteSessionRequest.$Properties {
        }

        /** Represents a DeleteSessionRequest. */
        class DeleteSessionRequest {

            /**
             * Constructs a new DeleteSessionRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.DeleteSessionRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DeleteSessionRequest tenant. */
            tenant: string;

            /** DeleteSessionRequest client. */
            client: string;

            /** DeleteSessionRequest version. */
            version?: (basekv.v1.SessionVersion.$Properties|null);

            /** DeleteSessionRequest nowMs. */
            nowMs: number;

            /** DeleteSessionRequest expiredOnly. */
            expiredOnly: boolean;

            /** DeleteSessionRequest callerMs. */
            callerMs: number;

            /**
             * Encodes the specified DeleteSessionRequest message. Does not implicitly {@link basekv.v1.DeleteSessionRequest.verify|verify} messages.
             * @param message DeleteSessionRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.DeleteSessionRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DeleteSessionRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.DeleteSessionRequest & basekv.v1.DeleteSessionRequest.$Shape} DeleteSessionRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.DeleteSessionRequest & basekv.v1.DeleteSessionRequest.$Shape;
        }

        namespace DeleteSessionRequest {

            /** Properties of a DeleteSessionRequest. */
            interface $Properties {

                /** DeleteSessionRequest tenant */
                tenant?: (string|null);

                /** DeleteSessionRequest client */
                client?: (string|null);

                /** DeleteSessionRequest version */
                version?: (basekv.v1.SessionVersion.$Properties|null);

                /** DeleteSessionRequest nowMs */
                nowMs?: (number|null);

                /** DeleteSessionRequest expiredOnly */
                expiredOnly?: (boolean|null);

                /** DeleteSessionRequest callerMs */
                callerMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DeleteSessionRequest. */
            type $Shape = basekv.v1.DeleteSessionRequest.$Properties;
        }

        /**
         * Properties of a Subscription.
         * @deprecated Use basekv.v1.Subscription.$Properties instead.
         */
        interface ISubscription extends basekv.v1.Subscription.$Properties {
        }

        /** Represents a Subscription. */
        class Subscription {

            /**
             * Constructs a new Subscription.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.Subscription.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Subscription filter. */
            filter: string;

            /** Subscription qos. */
            qos: number;

            /** Subscription options. */
            options: Uint8Array;

            /**
             * Encodes the specified Subscription message. Does not implicitly {@link basekv.v1.Subscription.verify|verify} messages.
             * @param message Subscription message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.Subscription.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Subscription message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.Subscription & basekv.v1.Subscription.$Shape} Subscription
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.Subscription & basekv.v1.Subscription.$Shape;
        }

        namespace Subscription {

            /** Properties of a Subscription. */
            interface $Properties {

                /** Subscription filter */
                filter?: (string|null);

                /** Subscription qos */
                qos?: (number|null);

                /** Subscription options */
                options?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Subscription. */
            type $Shape = basekv.v1.Subscription.$Properties;
        }

        /**
         * Properties of a SubscribeRequest.
         * @deprecated Use basekv.v1.SubscribeRequest.$Properties instead.
         */
        interface ISubscribeRequest extends basekv.v1.SubscribeRequest.$Properties {
        }

        /** Represents a SubscribeRequest. */
        class SubscribeRequest {

            /**
             * Constructs a new SubscribeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SubscribeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SubscribeRequest tenant. */
            tenant: string;

            /** SubscribeRequest client. */
            client: string;

            /** SubscribeRequest version. */
            version?: (basekv.v1.SessionVersion.$Properties|null);

            /** SubscribeRequest subscriptions. */
            subscriptions: basekv.v1.Subscription.$Properties[];

            /** SubscribeRequest subscriptionsMax. */
            subscriptionsMax: number;

            /** SubscribeRequest create. */
            create: boolean;

            /** SubscribeRequest nowMs. */
            nowMs: number;

            /** SubscribeRequest expirySeconds. */
            expirySeconds: number;

            /** SubscribeRequest rewrites. */
            rewrites: boolean;

            /** SubscribeRequest callerMs. */
            callerMs: number;

            /** SubscribeRequest defaults. */
            defaults?: (basekv.v1.InboxDefaults.$Properties|null);

            /**
             * Encodes the specified SubscribeRequest message. Does not implicitly {@link basekv.v1.SubscribeRequest.verify|verify} messages.
             * @param message SubscribeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SubscribeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SubscribeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SubscribeRequest & basekv.v1.SubscribeRequest.$Shape} SubscribeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SubscribeRequest & basekv.v1.SubscribeRequest.$Shape;
        }

        namespace SubscribeRequest {

            /** Properties of a SubscribeRequest. */
            interface $Properties {

                /** SubscribeRequest tenant */
                tenant?: (string|null);

                /** SubscribeRequest client */
                client?: (string|null);

                /** SubscribeRequest version */
                version?: (basekv.v1.SessionVersion.$Properties|null);

                /** SubscribeRequest subscriptions */
                subscriptions?: (basekv.v1.Subscription.$Properties[]|null);

                /** SubscribeRequest subscriptionsMax */
                subscriptionsMax?: (number|null);

                /** SubscribeRequest create */
                create?: (boolean|null);

                /** SubscribeRequest nowMs */
                nowMs?: (number|null);

                /** SubscribeRequest expirySeconds */
                expirySeconds?: (number|null);

                /** SubscribeRequest rewrites */
                rewrites?: (boolean|null);

                /** SubscribeRequest callerMs */
                callerMs?: (number|null);

                /** SubscribeRequest defaults */
                defaults?: (basekv.v1.InboxDefaults.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SubscribeRequest. */
            type $Shape = basekv.v1.SubscribeRequest.$Properties;
        }

        /**
         * Properties of an UnsubscribeRequest.
         * @deprecated Use basekv.v1.UnsubscribeRequest.$Properties instead.
         */
        interface IUnsubscribeRequest extends basekv.v1.UnsubscribeRequest.$Properties {
        }

        /** Represents an UnsubscribeRequest. */
        class UnsubscribeRequest {

            /**
             * Constructs a new UnsubscribeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.UnsubscribeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** UnsubscribeRequest tenant. */
            tenant: string;

            /** UnsubscribeRequest client. */
            client: string;

            /** UnsubscribeRequest version. */
            version?: (basekv.v1.SessionVersion.$Properties|null);

            /** UnsubscribeRequest filters. */
            filters: string[];

            /** UnsubscribeRequest nowMs. */
            nowMs: number;

            /** UnsubscribeRequest callerMs. */
            callerMs: number;

            /**
             * Encodes the specified UnsubscribeRequest message. Does not implicitly {@link basekv.v1.UnsubscribeRequest.verify|verify} messages.
             * @param message UnsubscribeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.UnsubscribeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an UnsubscribeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.UnsubscribeRequest & basekv.v1.UnsubscribeRequest.$Shape} UnsubscribeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.UnsubscribeRequest & basekv.v1.UnsubscribeRequest.$Shape;
        }

        namespace UnsubscribeRequest {

            /** Properties of an UnsubscribeRequest. */
            interface $Properties {

                /** UnsubscribeRequest tenant */
                tenant?: (string|null);

                /** UnsubscribeRequest client */
                client?: (string|null);

                /** UnsubscribeRequest version */
                version?: (basekv.v1.SessionVersion.$Properties|null);

                /** UnsubscribeRequest filters */
                filters?: (string[]|null);

                /** UnsubscribeRequest nowMs */
                nowMs?: (number|null);

                /** UnsubscribeRequest callerMs */
                callerMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an UnsubscribeRequest. */
            type $Shape = basekv.v1.UnsubscribeRequest.$Properties;
        }

        /**
         * Properties of a SubscribeReply.
         * @deprecated Use basekv.v1.SubscribeReply.$Properties instead.
         */
        interface ISubscribeReply extends basekv.v1.SubscribeReply.$Properties {
        }

        /** Represents a SubscribeReply. */
        class SubscribeReply {

            /**
             * Constructs a new SubscribeReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SubscribeReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SubscribeReply result. */
            result: basekv.v1.InboxResult;

            /** SubscribeReply stamp. */
            stamp: number;

            /** SubscribeReply session. */
            session?: (basekv.v1.Session.$Properties|null);

            /**
             * Encodes the specified SubscribeReply message. Does not implicitly {@link basekv.v1.SubscribeReply.verify|verify} messages.
             * @param message SubscribeReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SubscribeReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SubscribeReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SubscribeReply & basekv.v1.SubscribeReply.$Shape} SubscribeReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SubscribeReply & basekv.v1.SubscribeReply.$Shape;
        }

        namespace SubscribeReply {

            /** Properties of a SubscribeReply. */
            interface $Properties {

                /** SubscribeReply result */
                result?: (basekv.v1.InboxResult|null);

                /** SubscribeReply stamp */
                stamp?: (number|null);

                /** SubscribeReply session */
                session?: (basekv.v1.Session.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SubscribeReply. */
            type $Shape = basekv.v1.SubscribeReply.$Properties;
        }

        /**
         * Properties of a QueuedMessage.
         * @deprecated Use basekv.v1.QueuedMessage.$Properties instead.
         */
        interface IQueuedMessage extends basekv.v1.QueuedMessage.$Properties {
        }

        /** Represents a QueuedMessage. */
        class QueuedMessage {

            /**
             * Constructs a new QueuedMessage.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.QueuedMessage.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** QueuedMessage sequence. */
            sequence: number;

            /** QueuedMessage topic. */
            topic: string;

            /** QueuedMessage qos. */
            qos: number;

            /** QueuedMessage packet. */
            packet: Uint8Array;

            /** QueuedMessage broker. */
            broker: string;

            /** QueuedMessage brokerCounter. */
            brokerCounter: number;

            /** QueuedMessage messageId. */
            messageId?: (number|null);

            /** QueuedMessage expiresMs. */
            expiresMs: number;

            /**
             * Encodes the specified QueuedMessage message. Does not implicitly {@link basekv.v1.QueuedMessage.verify|verify} messages.
             * @param message QueuedMessage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.QueuedMessage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a QueuedMessage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.QueuedMessage & basekv.v1.QueuedMessage.$Shape} QueuedMessage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.QueuedMessage & basekv.v1.QueuedMessage.$Shape;
        }

        namespace QueuedMessage {

            /** Properties of a QueuedMessage. */
            interface $Properties {

                /** QueuedMessage sequence */
                sequence?: (number|null);

                /** QueuedMessage topic */
                topic?: (string|null);

                /** QueuedMessage qos */
                qos?: (number|null);

                /** QueuedMessage packet */
                packet?: (Uint8Array|null);

                /** QueuedMessage broker */
                broker?: (string|null);

                /** QueuedMessage brokerCounter */
                brokerCounter?: (number|null);

                /** QueuedMessage messageId */
                messageId?: (number|null);

                /** QueuedMessage expiresMs */
                expiresMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a QueuedMessage. */
            type $Shape = basekv.v1.QueuedMessage.$Properties;
        }

        /**
         * Properties of an InsertTarget.
         * @deprecated Use basekv.v1.InsertTarget.$Properties instead.
         */
        interface IInsertTarget extends basekv.v1.InsertTarget.$Properties {
        }

        /** Represents an InsertTarget. */
        class InsertTarget {

            /**
             * Constructs a new InsertTarget.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.InsertTarget.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** InsertTarget client. */
            client: string;

            /** InsertTarget messages. */
            messages: number[];

            /** InsertTarget filter. */
            filter: string;

            /** InsertTarget hasAlternative. */
            hasAlternative: boolean;

            /**
             * Encodes the specified InsertTarget message. Does not implicitly {@link basekv.v1.InsertTarget.verify|verify} messages.
             * @param message InsertTarget message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.InsertTarget.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an InsertTarget message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.InsertTarget & basekv.v1.InsertTarget.$Shape} InsertTarget
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.InsertTarget & basekv.v1.InsertTarget.$Shape;
        }

        namespace InsertTarget {

            /** Properties of an InsertTarget. */
            interface $Properties {

                /** InsertTarget client */
                client?: (string|null);

                /** InsertTarget messages */
                messages?: (number[]|null);

                /** InsertTarget filter */
                filter?: (string|null);

                /** InsertTarget hasAlternative */
                hasAlternative?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an InsertTarget. */
            type $Shape = basekv.v1.InsertTarget.$Properties;
        }

        /**
         * Properties of an InsertRequest.
         * @deprecated Use basekv.v1.InsertRequest.$Properties instead.
         */
        interface IInsertRequest extends basekv.v1.InsertRequest.$Properties {
        }

        /** Represents an InsertRequest. */
        class InsertRequest {

            /**
             * Constructs a new InsertRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.InsertRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** InsertRequest tenant. */
            tenant: string;

            /** InsertRequest messages. */
            messages: basekv.v1.QueuedMessage.$Properties[];

            /** InsertRequest targets. */
            targets: basekv.v1.InsertTarget.$Properties[];

            /** InsertRequest create. */
            create: boolean;

            /** InsertRequest queueMax. */
            queueMax: number;

            /** InsertRequest nowMs. */
            nowMs: number;

            /** InsertRequest expirySeconds. */
            expirySeconds: number;

            /** InsertRequest callerMs. */
            callerMs: number;

            /** InsertRequest defaults. */
            defaults?: (basekv.v1.InboxDefaults.$Properties|null);

            /**
             * Encodes the specified InsertRequest message. Does not implicitly {@link basekv.v1.InsertRequest.verify|verify} messages.
             * @param message InsertRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.InsertRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an InsertRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.InsertRequest & basekv.v1.InsertRequest.$Shape} InsertRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.InsertRequest & basekv.v1.InsertRequest.$Shape;
        }

        namespace InsertRequest {

            /** Properties of an InsertRequest. */
            interface $Properties {

                /** InsertRequest tenant */
                tenant?: (string|null);

                /** InsertRequest messages */
                messages?: (basekv.v1.QueuedMessage.$Properties[]|null);

                /** InsertRequest targets */
                targets?: (basekv.v1.InsertTarget.$Properties[]|null);

                /** InsertRequest create */
                create?: (boolean|null);

                /** InsertRequest queueMax */
                queueMax?: (number|null);

                /** InsertRequest nowMs */
                nowMs?: (number|null);

                /** InsertRequest expirySeconds */
                expirySeconds?: (number|null);

                /** InsertRequest callerMs */
                callerMs?: (number|null);

                /** InsertRequest defaults */
                defaults?: (basekv.v1.InboxDefaults.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an InsertRequest. */
            type $Shape = basekv.v1.InsertRequest.$Properties;
        }

        /**
         * Properties of an InsertReply.
         * @deprecated Use basekv.v1.InsertReply.$Properties instead.
         */
        interface IInsertReply extends basekv.v1.InsertReply.$Properties {
        }

        /** Represents an InsertReply. */
        class InsertReply {

            /**
             * Constructs a new InsertReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.InsertReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** InsertReply results. */
            results: basekv.v1.InboxResult[];

            /**
             * Encodes the specified InsertReply message. Does not implicitly {@link basekv.v1.InsertReply.verify|verify} messages.
             * @param message InsertReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.InsertReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an InsertReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.InsertReply & basekv.v1.InsertReply.$Shape} InsertReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.InsertReply & basekv.v1.InsertReply.$Shape;
        }

        namespace InsertReply {

            /** Properties of an InsertReply. */
            interface $Properties {

                /** InsertReply results */
                results?: (basekv.v1.InboxResult[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an InsertReply. */
            type $Shape = basekv.v1.InsertReply.$Properties;
        }

        /**
         * Properties of a FetchRequest.
         * @deprecated Use basekv.v1.FetchRequest.$Properties instead.
         */
        interface IFetchRequest extends basekv.v1.FetchRequest.$Properties {
        }

        /** Represents a FetchRequest. */
        class FetchRequest {

            /**
             * Constructs a new FetchRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.FetchRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FetchRequest tenant. */
            tenant: string;

            /** FetchRequest client. */
            client: string;

            /** FetchRequest qos0. */
            qos0: boolean;

            /** FetchRequest after. */
            after?: (number|null);

            /** FetchRequest limit. */
            limit: number;

            /** FetchRequest nowMs. */
            nowMs: number;

            /** FetchRequest consistency. */
            consistency: basekv.v1.Consistency;

            /** FetchRequest version. */
            version?: (basekv.v1.SessionVersion.$Properties|null);

            /** FetchRequest withExpired. */
            withExpired: boolean;

            /** FetchRequest messageBytesMax. */
            messageBytesMax: number;

            /**
             * Encodes the specified FetchRequest message. Does not implicitly {@link basekv.v1.FetchRequest.verify|verify} messages.
             * @param message FetchRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.FetchRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FetchRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.FetchRequest & basekv.v1.FetchRequest.$Shape} FetchRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.FetchRequest & basekv.v1.FetchRequest.$Shape;
        }

        namespace FetchRequest {

            /** Properties of a FetchRequest. */
            interface $Properties {

                /** FetchRequest tenant */
                tenant?: (string|null);

                /** FetchRequest client */
                client?: (string|null);

                /** FetchRequest qos0 */
                qos0?: (boolean|null);

                /** FetchRequest after */
                after?: (number|null);

                /** FetchRequest limit */
                limit?: (number|null);

                /** FetchRequest nowMs */
                nowMs?: (number|null);

                /** FetchRequest consistency */
                consistency?: (basekv.v1.Consistency|null);

                /** FetchRequest version */
                version?: (basekv.v1.SessionVersion.$Properties|null);

                /** FetchRequest withExpired */
                withExpired?: (boolean|null);

                /** FetchRequest messageBytesMax */
                messageBytesMax?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FetchRequest. */
            type $Shape = basekv.v1.FetchRequest.$Properties;
        }

        /**
         * Properties of a FetchReply.
         * @deprecated Use basekv.v1.FetchReply.$Properties instead.
         */
        interface IFetchReply extends basekv.v1.FetchReply.$Properties {
        }

        /** Represents a FetchReply. */
        class FetchReply {

            /**
             * Constructs a new FetchReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.FetchReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FetchReply result. */
            result: basekv.v1.InboxResult;

            /** FetchReply messages. */
            messages: basekv.v1.QueuedMessage.$Properties[];

            /** FetchReply isEnd. */
            isEnd: boolean;

            /** FetchReply nowMs. */
            nowMs: number;

            /** FetchReply queueEnd. */
            queueEnd?: (number|null);

            /** FetchReply nextMessageBytes. */
            nextMessageBytes?: (number|null);

            /**
             * Encodes the specified FetchReply message. Does not implicitly {@link basekv.v1.FetchReply.verify|verify} messages.
             * @param message FetchReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.FetchReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FetchReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.FetchReply & basekv.v1.FetchReply.$Shape} FetchReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.FetchReply & basekv.v1.FetchReply.$Shape;
        }

        namespace FetchReply {

            /** Properties of a FetchReply. */
            interface $Properties {

                /** FetchReply result */
                result?: (basekv.v1.InboxResult|null);

                /** FetchReply messages */
                messages?: (basekv.v1.QueuedMessage.$Properties[]|null);

                /** FetchReply isEnd */
                isEnd?: (boolean|null);

                /** FetchReply nowMs */
                nowMs?: (number|null);

                /** FetchReply queueEnd */
                queueEnd?: (number|null);

                /** FetchReply nextMessageBytes */
                nextMessageBytes?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FetchReply. */
            type $Shape = basekv.v1.FetchReply.$Properties;
        }

        /**
         * Properties of an UpdateMessageRequest.
         * @deprecated Use basekv.v1.UpdateMessageRequest.$Properties instead.
         */
        interface IUpdateMessageRequest extends basekv.v1.UpdateMessageRequest.$Properties {
        }

        /** Represents an UpdateMessageRequest. */
        class UpdateMessageRequest {

            /**
             * Constructs a new UpdateMessageRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.UpdateMessageRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** UpdateMessageRequest tenant. */
            tenant: string;

            /** UpdateMessageRequest client. */
            client: string;

            /** UpdateMessageRequest broker. */
            broker: string;

            /** UpdateMessageRequest brokerCounter. */
            brokerCounter: number;

            /** UpdateMessageRequest messageId. */
            messageId: number;

            /** UpdateMessageRequest packet. */
            packet?: (Uint8Array|null);

            /** UpdateMessageRequest version. */
            version?: (basekv.v1.SessionVersion.$Properties|null);

            /** UpdateMessageRequest ownId. */
            ownId: boolean;

            /**
             * Encodes the specified UpdateMessageRequest message. Does not implicitly {@link basekv.v1.UpdateMessageRequest.verify|verify} messages.
             * @param message UpdateMessageRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.UpdateMessageRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an UpdateMessageRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.UpdateMessageRequest & basekv.v1.UpdateMessageRequest.$Shape} UpdateMessageRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.UpdateMessageRequest & basekv.v1.UpdateMessageRequest.$Shape;
        }

        namespace UpdateMessageRequest {

            /** Properties of an UpdateMessageRequest. */
            interface $Properties {

                /** UpdateMessageRequest tenant */
                tenant?: (string|null);

                /** UpdateMessageRequest client */
                client?: (string|null);

                /** UpdateMessageRequest broker */
                broker?: (string|null);

                /** UpdateMessageRequest brokerCounter */
                brokerCounter?: (number|null);

                /** UpdateMessageRequest messageId */
                messageId?: (number|null);

                /** UpdateMessageRequest packet */
                packet?: (Uint8Array|null);

                /** UpdateMessageRequest version */
                version?: (basekv.v1.SessionVersion.$Properties|null);

                /** UpdateMessageRequest ownId */
                ownId?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an UpdateMessageRequest. */
            type $Shape = basekv.v1.UpdateMessageRequest.$Properties;
        }

        /**
         * Properties of an AcknowledgeRequest.
         * @deprecated Use basekv.v1.AcknowledgeRequest.$Properties instead.
         */
        interface IAcknowledgeRequest extends basekv.v1.AcknowledgeRequest.$Properties {
        }

        /** Represents an AcknowledgeRequest. */
        class AcknowledgeRequest {

            /**
             * Constructs a new AcknowledgeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.AcknowledgeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** AcknowledgeRequest tenant. */
            tenant: string;

            /** AcknowledgeRequest client. */
            client: string;

            /** AcknowledgeRequest messageId. */
            messageId?: (number|null);

            /** AcknowledgeRequest broker. */
            broker: string;

            /** AcknowledgeRequest brokerCounter. */
            brokerCounter: number;

            /** AcknowledgeRequest version. */
            version?: (basekv.v1.SessionVersion.$Properties|null);

            /**
             * Encodes the specified AcknowledgeRequest message. Does not implicitly {@link basekv.v1.AcknowledgeRequest.verify|verify} messages.
             * @param message AcknowledgeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.AcknowledgeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AcknowledgeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.AcknowledgeRequest & basekv.v1.AcknowledgeRequest.$Shape} AcknowledgeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.AcknowledgeRequest & basekv.v1.AcknowledgeRequest.$Shape;
        }

        namespace AcknowledgeRequest {

            /** Properties of an AcknowledgeRequest. */
            interface $Properties {

                /** AcknowledgeRequest tenant */
                tenant?: (string|null);

                /** AcknowledgeRequest client */
                client?: (string|null);

                /** AcknowledgeRequest messageId */
                messageId?: (number|null);

                /** AcknowledgeRequest broker */
                broker?: (string|null);

                /** AcknowledgeRequest brokerCounter */
                brokerCounter?: (number|null);

                /** AcknowledgeRequest version */
                version?: (basekv.v1.SessionVersion.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an AcknowledgeRequest. */
            type $Shape = basekv.v1.AcknowledgeRequest.$Properties;
        }

        /**
         * Properties of a MessageReply.
         * @deprecated Use basekv.v1.MessageReply.$Properties instead.
         */
        interface IMessageReply extends basekv.v1.MessageReply.$Properties {
        }

        /** Represents a MessageReply. */
        class MessageReply {

            /**
             * Constructs a new MessageReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.MessageReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MessageReply result. */
            result: basekv.v1.InboxResult;

            /** MessageReply message. */
            message?: (basekv.v1.QueuedMessage.$Properties|null);

            /**
             * Encodes the specified MessageReply message. Does not implicitly {@link basekv.v1.MessageReply.verify|verify} messages.
             * @param message MessageReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.MessageReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MessageReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.MessageReply & basekv.v1.MessageReply.$Shape} MessageReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.MessageReply & basekv.v1.MessageReply.$Shape;
        }

        namespace MessageReply {

            /** Properties of a MessageReply. */
            interface $Properties {

                /** MessageReply result */
                result?: (basekv.v1.InboxResult|null);

                /** MessageReply message */
                message?: (basekv.v1.QueuedMessage.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MessageReply. */
            type $Shape = basekv.v1.MessageReply.$Properties;
        }

        /**
         * Properties of a CommitRequest.
         * @deprecated Use basekv.v1.CommitRequest.$Properties instead.
         */
        interface ICommitRequest extends basekv.v1.CommitRequest.$Properties {
        }

        /** Represents a CommitRequest. */
        class CommitRequest {

            /**
             * Constructs a new CommitRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.CommitRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CommitRequest tenant. */
            tenant: string;

            /** CommitRequest client. */
            client: string;

            /** CommitRequest version. */
            version?: (basekv.v1.SessionVersion.$Properties|null);

            /** CommitRequest qos0. */
            qos0: boolean;

            /** CommitRequest upTo. */
            upTo: number;

            /**
             * Encodes the specified CommitRequest message. Does not implicitly {@link basekv.v1.CommitRequest.verify|verify} messages.
             * @param message CommitRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.CommitRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CommitRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.CommitRequest & basekv.v1.CommitRequest.$Shape} CommitRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.CommitRequest & basekv.v1.CommitRequest.$Shape;
        }

        namespace CommitRequest {

            /** Properties of a CommitRequest. */
            interface $Properties {

                /** CommitRequest tenant */
                tenant?: (string|null);

                /** CommitRequest client */
                client?: (string|null);

                /** CommitRequest version */
                version?: (basekv.v1.SessionVersion.$Properties|null);

                /** CommitRequest qos0 */
                qos0?: (boolean|null);

                /** CommitRequest upTo */
                upTo?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CommitRequest. */
            type $Shape = basekv.v1.CommitRequest.$Properties;
        }

        /**
         * Properties of a CommitReply.
         * @deprecated Use basekv.v1.CommitReply.$Properties instead.
         */
        interface ICommitReply extends basekv.v1.CommitReply.$Properties {
        }

        /** Represents a CommitReply. */
        class CommitReply {

            /**
             * Constructs a new CommitReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.CommitReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CommitReply result. */
            result: basekv.v1.InboxResult;

            /** CommitReply hasMore. */
            hasMore: boolean;

            /** CommitReply session. */
            session?: (basekv.v1.Session.$Properties|null);

            /**
             * Encodes the specified CommitReply message. Does not implicitly {@link basekv.v1.CommitReply.verify|verify} messages.
             * @param message CommitReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.CommitReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CommitReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.CommitReply & basekv.v1.CommitReply.$Shape} CommitReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.CommitReply & basekv.v1.CommitReply.$Shape;
        }

        namespace CommitReply {

            /** Properties of a CommitReply. */
            interface $Properties {

                /** CommitReply result */
                result?: (basekv.v1.InboxResult|null);

                /** CommitReply hasMore */
                hasMore?: (boolean|null);

                /** CommitReply session */
                session?: (basekv.v1.Session.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CommitReply. */
            type $Shape = basekv.v1.CommitReply.$Properties;
        }

        /**
         * Properties of an IncomingRequest.
         * @deprecated Use basekv.v1.IncomingRequest.$Properties instead.
         */
        interface IIncomingRequest extends basekv.v1.IncomingRequest.$Properties {
        }

        /** Represents an IncomingRequest. */
        class IncomingRequest {

            /**
             * Constructs a new IncomingRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.IncomingRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** IncomingRequest tenant. */
            tenant: string;

            /** IncomingRequest client. */
            client: string;

            /** IncomingRequest messageId. */
            messageId?: (number|null);

            /** IncomingRequest packet. */
            packet: Uint8Array;

            /** IncomingRequest nowMs. */
            nowMs: number;

            /** IncomingRequest expirySeconds. */
            expirySeconds: number;

            /** IncomingRequest version. */
            version?: (basekv.v1.SessionVersion.$Properties|null);

            /** IncomingRequest callerMs. */
            callerMs: number;

            /** IncomingRequest defaults. */
            defaults?: (basekv.v1.InboxDefaults.$Properties|null);

            /**
             * Encodes the specified IncomingRequest message. Does not implicitly {@link basekv.v1.IncomingRequest.verify|verify} messages.
             * @param message IncomingRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.IncomingRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an IncomingRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.IncomingRequest & basekv.v1.IncomingRequest.$Shape} IncomingRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.IncomingRequest & basekv.v1.IncomingRequest.$Shape;
        }

        namespace IncomingRequest {

            /** Properties of an IncomingRequest. */
            interface $Properties {

                /** IncomingRequest tenant */
                tenant?: (string|null);

                /** IncomingRequest client */
                client?: (string|null);

                /** IncomingRequest messageId */
                messageId?: (number|null);

                /** IncomingRequest packet */
                packet?: (Uint8Array|null);

                /** IncomingRequest nowMs */
                nowMs?: (number|null);

                /** IncomingRequest expirySeconds */
                expirySeconds?: (number|null);

                /** IncomingRequest version */
                version?: (basekv.v1.SessionVersion.$Properties|null);

                /** IncomingRequest callerMs */
                callerMs?: (number|null);

                /** IncomingRequest defaults */
                defaults?: (basekv.v1.InboxDefaults.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an IncomingRequest. */
            type $Shape = basekv.v1.IncomingRequest.$Properties;
        }

        /**
         * Properties of an IncomingReply.
         * @deprecated Use basekv.v1.IncomingReply.$Properties instead.
         */
        interface IIncomingReply extends basekv.v1.IncomingReply.$Properties {
        }

        /** Represents an IncomingReply. */
        class IncomingReply {

            /**
             * Constructs a new IncomingReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.IncomingReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** IncomingReply result. */
            result: basekv.v1.InboxResult;

            /** IncomingReply packet. */
            packet: Uint8Array;

            /** IncomingReply version. */
            version?: (basekv.v1.SessionVersion.$Properties|null);

            /**
             * Encodes the specified IncomingReply message. Does not implicitly {@link basekv.v1.IncomingReply.verify|verify} messages.
             * @param message IncomingReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.IncomingReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an IncomingReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.IncomingReply & basekv.v1.IncomingReply.$Shape} IncomingReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.IncomingReply & basekv.v1.IncomingReply.$Shape;
        }

        namespace IncomingReply {

            /** Properties of an IncomingReply. */
            interface $Properties {

                /** IncomingReply result */
                result?: (basekv.v1.InboxResult|null);

                /** IncomingReply packet */
                packet?: (Uint8Array|null);

                /** IncomingReply version */
                version?: (basekv.v1.SessionVersion.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an IncomingReply. */
            type $Shape = basekv.v1.IncomingReply.$Properties;
        }

        /**
         * Properties of a Will.
         * @deprecated Use basekv.v1.Will.$Properties instead.
         */
        interface IWill extends basekv.v1.Will.$Properties {
        }

        /** Represents a Will. */
        class Will {

            /**
             * Constructs a new Will.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.Will.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Will client. */
            client: string;

            /** Will broker. */
            broker: string;

            /** Will packet. */
            packet: Uint8Array;

            /** Will claimed. */
            claimed: boolean;

            /**
             * Encodes the specified Will message. Does not implicitly {@link basekv.v1.Will.verify|verify} messages.
             * @param message Will message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.Will.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Will message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.Will & basekv.v1.Will.$Shape} Will
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.Will & basekv.v1.Will.$Shape;
        }

        namespace Will {

            /** Properties of a Will. */
            interface $Properties {

                /** Will client */
                client?: (string|null);

                /** Will broker */
                broker?: (string|null);

                /** Will packet */
                packet?: (Uint8Array|null);

                /** Will claimed */
                claimed?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Will. */
            type $Shape = basekv.v1.Will.$Properties;
        }

        /**
         * Properties of a PutWillRequest.
         * @deprecated Use basekv.v1.PutWillRequest.$Properties instead.
         */
        interface IPutWillRequest extends basekv.v1.PutWillRequest.$Properties {
        }

        /** Represents a PutWillRequest. */
        class PutWillRequest {

            /**
             * Constructs a new PutWillRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.PutWillRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** PutWillRequest tenant. */
            tenant: string;

            /** PutWillRequest client. */
            client: string;

            /** PutWillRequest broker. */
            broker: string;

            /** PutWillRequest packet. */
            packet: Uint8Array;

            /**
             * Encodes the specified PutWillRequest message. Does not implicitly {@link basekv.v1.PutWillRequest.verify|verify} messages.
             * @param message PutWillRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.PutWillRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PutWillRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.PutWillRequest & basekv.v1.PutWillRequest.$Shape} PutWillRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.PutWillRequest & basekv.v1.PutWillRequest.$Shape;
        }

        namespace PutWillRequest {

            /** Properties of a PutWillRequest. */
            interface $Properties {

                /** PutWillRequest tenant */
                tenant?: (string|null);

                /** PutWillRequest client */
                client?: (string|null);

                /** PutWillRequest broker */
                broker?: (string|null);

                /** PutWillRequest packet */
                packet?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a PutWillRequest. */
            type $Shape = basekv.v1.PutWillRequest.$Properties;
        }

        /**
         * Properties of a TakeWillRequest.
         * @deprecated Use basekv.v1.TakeWillRequest.$Properties instead.
         */
        interface ITakeWillRequest extends basekv.v1.TakeWillRequest.$Properties {
        }

        /** Represents a TakeWillRequest. */
        class TakeWillRequest {

            /**
             * Constructs a new TakeWillRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.TakeWillRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TakeWillRequest tenant. */
            tenant: string;

            /** TakeWillRequest client. */
            client: string;

            /** TakeWillRequest broker. */
            broker: string;

            /** TakeWillRequest heir. */
            heir: string;

            /** TakeWillRequest claimedOnly. */
            claimedOnly: boolean;

            /**
             * Encodes the specified TakeWillRequest message. Does not implicitly {@link basekv.v1.TakeWillRequest.verify|verify} messages.
             * @param message TakeWillRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.TakeWillRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TakeWillRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.TakeWillRequest & basekv.v1.TakeWillRequest.$Shape} TakeWillRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.TakeWillRequest & basekv.v1.TakeWillRequest.$Shape;
        }

        namespace TakeWillRequest {

            /** Properties of a TakeWillRequest. */
            interface $Properties {

                /** TakeWillRequest tenant */
                tenant?: (string|null);

                /** TakeWillRequest client */
                client?: (string|null);

                /** TakeWillRequest broker */
                broker?: (string|null);

                /** TakeWillRequest heir */
                heir?: (string|null);

                /** TakeWillRequest claimedOnly */
                claimedOnly?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a TakeWillRequest. */
            type $Shape = basekv.v1.TakeWillRequest.$Properties;
        }

        /**
         * Properties of a WillReply.
         * @deprecated Use basekv.v1.WillReply.$Properties instead.
         */
        interface IWillReply extends basekv.v1.WillReply.$Properties {
        }

        /** Represents a WillReply. */
        class WillReply {

            /**
             * Constructs a new WillReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.WillReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** WillReply result. */
            result: basekv.v1.InboxResult;

            /** WillReply will. */
            will?: (basekv.v1.Will.$Properties|null);

            /**
             * Encodes the specified WillReply message. Does not implicitly {@link basekv.v1.WillReply.verify|verify} messages.
             * @param message WillReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.WillReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WillReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.WillReply & basekv.v1.WillReply.$Shape} WillReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.WillReply & basekv.v1.WillReply.$Shape;
        }

        namespace WillReply {

            /** Properties of a WillReply. */
            interface $Properties {

                /** WillReply result */
                result?: (basekv.v1.InboxResult|null);

                /** WillReply will */
                will?: (basekv.v1.Will.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a WillReply. */
            type $Shape = basekv.v1.WillReply.$Properties;
        }

        /**
         * Properties of a ListWillsRequest.
         * @deprecated Use basekv.v1.ListWillsRequest.$Properties instead.
         */
        interface IListWillsRequest extends basekv.v1.ListWillsRequest.$Properties {
        }

        /** Represents a ListWillsRequest. */
        class ListWillsRequest {

            /**
             * Constructs a new ListWillsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ListWillsRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ListWillsRequest tenant. */
            tenant: string;

            /** ListWillsRequest brokers. */
            brokers: string[];

            /** ListWillsRequest from. */
            from: Uint8Array;

            /** ListWillsRequest limit. */
            limit: number;

            /**
             * Encodes the specified ListWillsRequest message. Does not implicitly {@link basekv.v1.ListWillsRequest.verify|verify} messages.
             * @param message ListWillsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ListWillsRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListWillsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ListWillsRequest & basekv.v1.ListWillsRequest.$Shape} ListWillsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ListWillsRequest & basekv.v1.ListWillsRequest.$Shape;
        }

        namespace ListWillsRequest {

            /** Properties of a ListWillsRequest. */
            interface $Properties {

                /** ListWillsRequest tenant */
                tenant?: (string|null);

                /** ListWillsRequest brokers */
                brokers?: (string[]|null);

                /** ListWillsRequest from */
                from?: (Uint8Array|null);

                /** ListWillsRequest limit */
                limit?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ListWillsRequest. */
            type $Shape = basekv.v1.ListWillsRequest.$Properties;
        }

        /**
         * Properties of a ListWillsReply.
         * @deprecated Use basekv.v1.ListWillsReply.$Properties instead.
         */
        interface IListWillsReply extends basekv.v1.ListWillsReply.$Properties {
        }

        /** Represents a ListWillsReply. */
        class ListWillsReply {

            /**
             * Constructs a new ListWillsReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ListWillsReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ListWillsReply wills. */
            wills: basekv.v1.Will.$Properties[];

            /** ListWillsReply next. */
            next: Uint8Array;

            /**
             * Encodes the specified ListWillsReply message. Does not implicitly {@link basekv.v1.ListWillsReply.verify|verify} messages.
             * @param message ListWillsReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ListWillsReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListWillsReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ListWillsReply & basekv.v1.ListWillsReply.$Shape} ListWillsReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ListWillsReply & basekv.v1.ListWillsReply.$Shape;
        }

        namespace ListWillsReply {

            /** Properties of a ListWillsReply. */
            interface $Properties {

                /** ListWillsReply wills */
                wills?: (basekv.v1.Will.$Properties[]|null);

                /** ListWillsReply next */
                next?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ListWillsReply. */
            type $Shape = basekv.v1.ListWillsReply.$Properties;
        }

        /**
         * Properties of a GetSessionRequest.
         * @deprecated Use basekv.v1.GetSessionRequest.$Properties instead.
         */
        interface IGetSessionRequest extends basekv.v1.GetSessionRequest.$Properties {
        }

        /** Represents a GetSessionRequest. */
        class GetSessionRequest {

            /**
             * Constructs a new GetSessionRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.GetSessionRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** GetSessionRequest tenant. */
            tenant: string;

            /** GetSessionRequest client. */
            client: string;

            /** GetSessionRequest consistency. */
            consistency: basekv.v1.Consistency;

            /** GetSessionRequest nowMs. */
            nowMs: number;

            /** GetSessionRequest withExpired. */
            withExpired: boolean;

            /**
             * Encodes the specified GetSessionRequest message. Does not implicitly {@link basekv.v1.GetSessionRequest.verify|verify} messages.
             * @param message GetSessionRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.GetSessionRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GetSessionRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.GetSessionRequest & basekv.v1.GetSessionRequest.$Shape} GetSessionRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.GetSessionRequest & basekv.v1.GetSessionRequest.$Shape;
        }

        namespace GetSessionRequest {

            /** Properties of a GetSessionRequest. */
            interface $Properties {

                /** GetSessionRequest tenant */
                tenant?: (string|null);

                /** GetSessionRequest client */
                client?: (string|null);

                /** GetSessionRequest consistency */
                consistency?: (basekv.v1.Consistency|null);

                /** GetSessionRequest nowMs */
                nowMs?: (number|null);

                /** GetSessionRequest withExpired */
                withExpired?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a GetSessionRequest. */
            type $Shape = basekv.v1.GetSessionRequest.$Properties;
        }

        /**
         * Properties of a GetSessionReply.
         * @deprecated Use basekv.v1.GetSessionReply.$Properties instead.
         */
        interface IGetSessionReply extends basekv.v1.GetSessionReply.$Properties {
        }

        /** Represents a GetSessionReply. */
        class GetSessionReply {

            /**
             * Constructs a new GetSessionReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.GetSessionReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** GetSessionReply result. */
            result: basekv.v1.InboxResult;

            /** GetSessionReply session. */
            session?: (basekv.v1.Session.$Properties|null);

            /** GetSessionReply subscriptions. */
            subscriptions: basekv.v1.Subscription.$Properties[];

            /** GetSessionReply expired. */
            expired?: (basekv.v1.GetSessionReply.$Properties|null);

            /**
             * Encodes the specified GetSessionReply message. Does not implicitly {@link basekv.v1.GetSessionReply.verify|verify} messages.
             * @param message GetSessionReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.GetSessionReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GetSessionReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.GetSessionReply & basekv.v1.GetSessionReply.$Shape} GetSessionReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.GetSessionReply & basekv.v1.GetSessionReply.$Shape;
        }

        namespace GetSessionReply {

            /** Properties of a GetSessionReply. */
            interface $Properties {

                /** GetSessionReply result */
                result?: (basekv.v1.InboxResult|null);

                /** GetSessionReply session */
                session?: (basekv.v1.Session.$Properties|null);

                /** GetSessionReply subscriptions */
                subscriptions?: (basekv.v1.Subscription.$Properties[]|null);

                /** GetSessionReply expired */
                expired?: (basekv.v1.GetSessionReply.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a GetSessionReply. */
            type $Shape = basekv.v1.GetSessionReply.$Properties;
        }

        /**
         * Properties of a ListSessionsRequest.
         * @deprecated Use basekv.v1.ListSessionsRequest.$Properties instead.
         */
        interface IListSessionsRequest extends basekv.v1.ListSessionsRequest.$Properties {
        }

        /** Represents a ListSessionsRequest. */
        class ListSessionsRequest {

            /**
             * Constructs a new ListSessionsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ListSessionsRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ListSessionsRequest tenant. */
            tenant: string;

            /** ListSessionsRequest limit. */
            limit: number;

            /** ListSessionsRequest from. */
            from: Uint8Array;

            /**
             * Encodes the specified ListSessionsRequest message. Does not implicitly {@link basekv.v1.ListSessionsRequest.verify|verify} messages.
             * @param message ListSessionsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ListSessionsRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListSessionsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ListSessionsRequest & basekv.v1.ListSessionsRequest.$Shape} ListSessionsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ListSessionsRequest & basekv.v1.ListSessionsRequest.$Shape;
        }

        namespace ListSessionsRequest {

            /** Properties of a ListSessionsRequest. */
            interface $Properties {

                /** ListSessionsRequest tenant */
                tenant?: (string|null);

                /** ListSessionsRequest limit */
                limit?: (number|null);

                /** ListSessionsRequest from */
                from?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ListSessionsRequest. */
            type $Shape = basekv.v1.ListSessionsRequest.$Properties;
        }

        /**
         * Properties of a ListedSession.
         * @deprecated Use basekv.v1.ListedSession.$Properties instead.
         */
        interface IListedSession extends basekv.v1.ListedSession.$Properties {
        }

        /** Represents a ListedSession. */
        class ListedSession {

            /**
             * Constructs a new ListedSession.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ListedSession.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ListedSession client. */
            client: string;

            /** ListedSession session. */
            session?: (basekv.v1.Session.$Properties|null);

            /**
             * Encodes the specified ListedSession message. Does not implicitly {@link basekv.v1.ListedSession.verify|verify} messages.
             * @param message ListedSession message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ListedSession.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListedSession message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ListedSession & basekv.v1.ListedSession.$Shape} ListedSession
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ListedSession & basekv.v1.ListedSession.$Shape;
        }

        namespace ListedSession {

            /** Properties of a ListedSession. */
            interface $Properties {

                /** ListedSession client */
                client?: (string|null);

                /** ListedSession session */
                session?: (basekv.v1.Session.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ListedSession. */
            type $Shape = basekv.v1.ListedSession.$Properties;
        }

        /**
         * Properties of a ListSessionsReply.
         * @deprecated Use basekv.v1.ListSessionsReply.$Properties instead.
         */
        interface IListSessionsReply extends basekv.v1.ListSessionsReply.$Properties {
        }

        /** Represents a ListSessionsReply. */
        class ListSessionsReply {

            /**
             * Constructs a new ListSessionsReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ListSessionsReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ListSessionsReply sessions. */
            sessions: basekv.v1.ListedSession.$Properties[];

            /** ListSessionsReply next. */
            next: Uint8Array;

            /**
             * Encodes the specified ListSessionsReply message. Does not implicitly {@link basekv.v1.ListSessionsReply.verify|verify} messages.
             * @param message ListSessionsReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ListSessionsReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListSessionsReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ListSessionsReply & basekv.v1.ListSessionsReply.$Shape} ListSessionsReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ListSessionsReply & basekv.v1.ListSessionsReply.$Shape;
        }

        namespace ListSessionsReply {

            /** Properties of a ListSessionsReply. */
            interface $Properties {

                /** ListSessionsReply sessions */
                sessions?: (basekv.v1.ListedSession.$Properties[]|null);

                /** ListSessionsReply next */
                next?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ListSessionsReply. */
            type $Shape = basekv.v1.ListSessionsReply.$Properties;
        }

        /**
         * Properties of a StoredIncoming.
         * @deprecated Use basekv.v1.StoredIncoming.$Properties instead.
         */
        interface IStoredIncoming extends basekv.v1.StoredIncoming.$Properties {
        }

        /** Represents a StoredIncoming. */
        class StoredIncoming {

            /**
             * Constructs a new StoredIncoming.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.StoredIncoming.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** StoredIncoming messageIds. */
            messageIds: number[];

            /**
             * Encodes the specified StoredIncoming message. Does not implicitly {@link basekv.v1.StoredIncoming.verify|verify} messages.
             * @param message StoredIncoming message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.StoredIncoming.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StoredIncoming message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.StoredIncoming & basekv.v1.StoredIncoming.$Shape} StoredIncoming
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.StoredIncoming & basekv.v1.StoredIncoming.$Shape;
        }

        namespace StoredIncoming {

            /** Properties of a StoredIncoming. */
            interface $Properties {

                /** StoredIncoming messageIds */
                messageIds?: (number[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a StoredIncoming. */
            type $Shape = basekv.v1.StoredIncoming.$Properties;
        }

        /**
         * Properties of a StoredPlaces.
         * @deprecated Use basekv.v1.StoredPlaces.$Properties instead.
         */
        interface IStoredPlaces extends basekv.v1.StoredPlaces.$Properties {
        }

        /** Represents a StoredPlaces. */
        class StoredPlaces {

            /**
             * Constructs a new StoredPlaces.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.StoredPlaces.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** StoredPlaces sequences. */
            sequences: number[];

            /**
             * Encodes the specified StoredPlaces message. Does not implicitly {@link basekv.v1.StoredPlaces.verify|verify} messages.
             * @param message StoredPlaces message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.StoredPlaces.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StoredPlaces message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.StoredPlaces & basekv.v1.StoredPlaces.$Shape} StoredPlaces
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.StoredPlaces & basekv.v1.StoredPlaces.$Shape;
        }

        namespace StoredPlaces {

            /** Properties of a StoredPlaces. */
            interface $Properties {

                /** StoredPlaces sequences */
                sequences?: (number[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a StoredPlaces. */
            type $Shape = basekv.v1.StoredPlaces.$Properties;
        }

        /**
         * Properties of an ExpireMessagesRequest.
         * @deprecated Use basekv.v1.ExpireMessagesRequest.$Properties instead.
         */
        interface IExpireMessagesRequest extends basekv.v1.ExpireMessagesRequest.$Properties {
        }

        /** Represents an ExpireMessagesRequest. */
        class ExpireMessagesRequest {

            /**
             * Constructs a new ExpireMessagesRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ExpireMessagesRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ExpireMessagesRequest tenant. */
            tenant: string;

            /** ExpireMessagesRequest client. */
            client: string;

            /** ExpireMessagesRequest qos0. */
            qos0: boolean;

            /** ExpireMessagesRequest sequences. */
            sequences: number[];

            /** ExpireMessagesRequest nowMs. */
            nowMs: number;

            /**
             * Encodes the specified ExpireMessagesRequest message. Does not implicitly {@link basekv.v1.ExpireMessagesRequest.verify|verify} messages.
             * @param message ExpireMessagesRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ExpireMessagesRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ExpireMessagesRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ExpireMessagesRequest & basekv.v1.ExpireMessagesRequest.$Shape} ExpireMessagesRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ExpireMessagesRequest & basekv.v1.ExpireMessagesRequest.$Shape;
        }

        namespace ExpireMessagesRequest {

            /** Properties of an ExpireMessagesRequest. */
            interface $Properties {

                /** ExpireMessagesRequest tenant */
                tenant?: (string|null);

                /** ExpireMessagesRequest client */
                client?: (string|null);

                /** ExpireMessagesRequest qos0 */
                qos0?: (boolean|null);

                /** ExpireMessagesRequest sequences */
                sequences?: (number[]|null);

                /** ExpireMessagesRequest nowMs */
                nowMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an ExpireMessagesRequest. */
            type $Shape = basekv.v1.ExpireMessagesRequest.$Properties;
        }

        /**
         * Properties of a ClearInboxRequest.
         * @deprecated Use basekv.v1.ClearInboxRequest.$Properties instead.
         */
        interface IClearInboxRequest extends basekv.v1.ClearInboxRequest.$Properties {
        }

        /** Represents a ClearInboxRequest. */
        class ClearInboxRequest {

            /**
             * Constructs a new ClearInboxRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ClearInboxRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ClearInboxRequest tenant. */
            tenant: string;

            /** ClearInboxRequest client. */
            client: string;

            /** ClearInboxRequest keys. */
            keys: Uint8Array[];

            /** ClearInboxRequest forget. */
            forget: boolean;

            /**
             * Encodes the specified ClearInboxRequest message. Does not implicitly {@link basekv.v1.ClearInboxRequest.verify|verify} messages.
             * @param message ClearInboxRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ClearInboxRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClearInboxRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ClearInboxRequest & basekv.v1.ClearInboxRequest.$Shape} ClearInboxRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ClearInboxRequest & basekv.v1.ClearInboxRequest.$Shape;
        }

        namespace ClearInboxRequest {

            /** Properties of a ClearInboxRequest. */
            interface $Properties {

                /** ClearInboxRequest tenant */
                tenant?: (string|null);

                /** ClearInboxRequest client */
                client?: (string|null);

                /** ClearInboxRequest keys */
                keys?: (Uint8Array[]|null);

                /** ClearInboxRequest forget */
                forget?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ClearInboxRequest. */
            type $Shape = basekv.v1.ClearInboxRequest.$Properties;
        }

        /**
         * Properties of a LeaderTime.
         * @deprecated Use basekv.v1.LeaderTime.$Properties instead.
         */
        interface ILeaderTime extends basekv.v1.LeaderTime.$Properties {
        }

        /** Represents a LeaderTime. */
        class LeaderTime {

            /**
             * Constructs a new LeaderTime.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.LeaderTime.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LeaderTime nowMs. */
            nowMs: number;

            /**
             * Encodes the specified LeaderTime message. Does not implicitly {@link basekv.v1.LeaderTime.verify|verify} messages.
             * @param message LeaderTime message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.LeaderTime.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LeaderTime message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.LeaderTime & basekv.v1.LeaderTime.$Shape} LeaderTime
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.LeaderTime & basekv.v1.LeaderTime.$Shape;
        }

        namespace LeaderTime {

            /** Properties of a LeaderTime. */
            interface $Properties {

                /** LeaderTime nowMs */
                nowMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LeaderTime. */
            type $Shape = basekv.v1.LeaderTime.$Properties;
        }

        /**
         * Properties of a WholeScan.
         * @deprecated Use basekv.v1.WholeScan.$Properties instead.
         */
        interface IWholeScan extends basekv.v1.WholeScan.$Properties {
        }

        /** Represents a WholeScan. */
        class WholeScan {

            /**
             * Constructs a new WholeScan.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.WholeScan.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** WholeScan span. */
            span?: (basekv.v1.KeySpan.$Properties|null);

            /**
             * Encodes the specified WholeScan message. Does not implicitly {@link basekv.v1.WholeScan.verify|verify} messages.
             * @param message WholeScan message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.WholeScan.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WholeScan message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.WholeScan & basekv.v1.WholeScan.$Shape} WholeScan
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.WholeScan & basekv.v1.WholeScan.$Shape;
        }

        namespace WholeScan {

            /** Properties of a WholeScan. */
            interface $Properties {

                /** WholeScan span */
                span?: (basekv.v1.KeySpan.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a WholeScan. */
            type $Shape = basekv.v1.WholeScan.$Properties;
        }

        /**
         * Properties of a TxnId.
         * @deprecated Use basekv.v1.TxnId.$Properties instead.
         */
        interface ITxnId extends basekv.v1.TxnId.$Properties {
        }

        /** Represents a TxnId. */
        class TxnId {

            /**
             * Constructs a new TxnId.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.TxnId.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TxnId home. */
            home: Uint8Array;

            /** TxnId attempt. */
            attempt: number;

            /**
             * Encodes the specified TxnId message. Does not implicitly {@link basekv.v1.TxnId.verify|verify} messages.
             * @param message TxnId message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.TxnId.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TxnId message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.TxnId & basekv.v1.TxnId.$Shape} TxnId
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.TxnId & basekv.v1.TxnId.$Shape;
        }

        namespace TxnId {

            /** Properties of a TxnId. */
            interface $Properties {

                /** TxnId home */
                home?: (Uint8Array|null);

                /** TxnId attempt */
                attempt?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a TxnId. */
            type $Shape = basekv.v1.TxnId.$Properties;
        }

        /**
         * Properties of a TxnPrepare.
         * @deprecated Use basekv.v1.TxnPrepare.$Properties instead.
         */
        interface ITxnPrepare extends basekv.v1.TxnPrepare.$Properties {
        }

        /** Represents a TxnPrepare. */
        class TxnPrepare {

            /**
             * Constructs a new TxnPrepare.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.TxnPrepare.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TxnPrepare id. */
            id?: (basekv.v1.TxnId.$Properties|null);

            /** TxnPrepare txn. */
            txn?: (basekv.v1.TxnRequest.$Properties|null);

            /** TxnPrepare counters. */
            counters: basekv.v1.TxnCounter.$Properties[];

            /** TxnPrepare turn. */
            turn?: (basekv.v1.TxnTurn.$Properties|null);

            /** TxnPrepare nowMs. */
            nowMs: number;

            /**
             * Encodes the specified TxnPrepare message. Does not implicitly {@link basekv.v1.TxnPrepare.verify|verify} messages.
             * @param message TxnPrepare message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.TxnPrepare.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TxnPrepare message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.TxnPrepare & basekv.v1.TxnPrepare.$Shape} TxnPrepare
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.TxnPrepare & basekv.v1.TxnPrepare.$Shape;
        }

        namespace TxnPrepare {

            /** Properties of a TxnPrepare. */
            interface $Properties {

                /** TxnPrepare id */
                id?: (basekv.v1.TxnId.$Properties|null);

                /** TxnPrepare txn */
                txn?: (basekv.v1.TxnRequest.$Properties|null);

                /** TxnPrepare counters */
                counters?: (basekv.v1.TxnCounter.$Properties[]|null);

                /** TxnPrepare turn */
                turn?: (basekv.v1.TxnTurn.$Properties|null);

                /** TxnPrepare nowMs */
                nowMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a TxnPrepare. */
            type $Shape = {
              id?: basekv.v1.TxnId.$Shape|null;
              txn?: basekv.v1.TxnRequest.$Shape|null;
              counters?: basekv.v1.TxnCounter.$Shape[]|null;
              turn?: basekv.v1.TxnTurn.$Shape|null;
              nowMs?: number|null;
              $unknowns?: Uint8Array[];
            };
        }

        /**
         * Properties of a TxnCounter.
         * @deprecated Use basekv.v1.TxnCounter.$Properties instead.
         */
        interface ITxnCounter extends basekv.v1.TxnCounter.$Properties {
        }

        /** Represents a TxnCounter. */
        class TxnCounter {

            /**
             * Constructs a new TxnCounter.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.TxnCounter.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TxnCounter key. */
            key: Uint8Array;

            /** TxnCounter value. */
            value: Uint8Array;

            /** TxnCounter lifetime. */
            lifetime?: (basekv.v1.KeyLifetime.$Properties|null);

            /**
             * Encodes the specified TxnCounter message. Does not implicitly {@link basekv.v1.TxnCounter.verify|verify} messages.
             * @param message TxnCounter message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.TxnCounter.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TxnCounter message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.TxnCounter & basekv.v1.TxnCounter.$Shape} TxnCounter
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.TxnCounter & basekv.v1.TxnCounter.$Shape;
        }

        namespace TxnCounter {

            /** Properties of a TxnCounter. */
            interface $Properties {

                /** TxnCounter key */
                key?: (Uint8Array|null);

                /** TxnCounter value */
                value?: (Uint8Array|null);

                /** TxnCounter lifetime */
                lifetime?: (basekv.v1.KeyLifetime.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a TxnCounter. */
            type $Shape = basekv.v1.TxnCounter.$Properties;
        }

        /**
         * Properties of a TxnPrepared.
         * @deprecated Use basekv.v1.TxnPrepared.$Properties instead.
         */
        interface ITxnPrepared extends basekv.v1.TxnPrepared.$Properties {
        }

        /** Represents a TxnPrepared. */
        class TxnPrepared {

            /**
             * Constructs a new TxnPrepared.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.TxnPrepared.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TxnPrepared counter. */
            counter: number;

            /** TxnPrepared span. */
            span?: (basekv.v1.KeySpan.$Properties|null);

            /** TxnPrepared succeeded. */
            succeeded: boolean;

            /** TxnPrepared gets. */
            gets: basekv.v1.GetReply.$Properties[];

            /** TxnPrepared conflict. */
            conflict?: (basekv.v1.TxnConflict.$Properties|null);

            /**
             * Encodes the specified TxnPrepared message. Does not implicitly {@link basekv.v1.TxnPrepared.verify|verify} messages.
             * @param message TxnPrepared message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.TxnPrepared.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TxnPrepared message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.TxnPrepared & basekv.v1.TxnPrepared.$Shape} TxnPrepared
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.TxnPrepared & basekv.v1.TxnPrepared.$Shape;
        }

        namespace TxnPrepared {

            /** Properties of a TxnPrepared. */
            interface $Properties {

                /** TxnPrepared counter */
                counter?: (number|null);

                /** TxnPrepared span */
                span?: (basekv.v1.KeySpan.$Properties|null);

                /** TxnPrepared succeeded */
                succeeded?: (boolean|null);

                /** TxnPrepared gets */
                gets?: (basekv.v1.GetReply.$Properties[]|null);

                /** TxnPrepared conflict */
                conflict?: (basekv.v1.TxnConflict.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a TxnPrepared. */
            type $Shape = basekv.v1.TxnPrepared.$Properties;
        }

        /**
         * Properties of a TxnDecision.
         * @deprecated Use basekv.v1.TxnDecision.$Properties instead.
         */
        interface ITxnDecision extends basekv.v1.TxnDecision.$Properties {
        }

        /** Represents a TxnDecision. */
        class TxnDecision {

            /**
             * Constructs a new TxnDecision.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.TxnDecision.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TxnDecision id. */
            id?: (basekv.v1.TxnId.$Properties|null);

            /** TxnDecision revision. */
            revision: number;

            /** TxnDecision succeeded. */
            succeeded: boolean;

            /** TxnDecision spans. */
            spans: basekv.v1.KeySpan.$Properties[];

            /** TxnDecision reply. */
            reply: Uint8Array;

            /**
             * Encodes the specified TxnDecision message. Does not implicitly {@link basekv.v1.TxnDecision.verify|verify} messages.
             * @param message TxnDecision message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.TxnDecision.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TxnDecision message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.TxnDecision & basekv.v1.TxnDecision.$Shape} TxnDecision
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.TxnDecision & basekv.v1.TxnDecision.$Shape;
        }

        namespace TxnDecision {

            /** Properties of a TxnDecision. */
            interface $Properties {

                /** TxnDecision id */
                id?: (basekv.v1.TxnId.$Properties|null);

                /** TxnDecision revision */
                revision?: (number|null);

                /** TxnDecision succeeded */
                succeeded?: (boolean|null);

                /** TxnDecision spans */
                spans?: (basekv.v1.KeySpan.$Properties[]|null);

                /** TxnDecision reply */
                reply?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a TxnDecision. */
            type $Shape = basekv.v1.TxnDecision.$Properties;
        }

        /**
         * Properties of a TxnIndex.
         * @deprecated Use basekv.v1.TxnIndex.$Properties instead.
         */
        interface ITxnIndex extends basekv.v1.TxnIndex.$Properties {
        }

        /** Represents a TxnIndex. */
        class TxnIndex {

            /**
             * Constructs a new TxnIndex.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.TxnIndex.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TxnIndex intents. */
            intents: number[];

            /** TxnIndex decisions. */
            decisions: number[];

            /**
             * Encodes the specified TxnIndex message. Does not implicitly {@link basekv.v1.TxnIndex.verify|verify} messages.
             * @param message TxnIndex message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.TxnIndex.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TxnIndex message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.TxnIndex & basekv.v1.TxnIndex.$Shape} TxnIndex
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.TxnIndex & basekv.v1.TxnIndex.$Shape;
        }

        namespace TxnIndex {

            /** Properties of a TxnIndex. */
            interface $Properties {

                /** TxnIndex intents */
                intents?: (number[]|null);

                /** TxnIndex decisions */
                decisions?: (number[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a TxnIndex. */
            type $Shape = basekv.v1.TxnIndex.$Properties;
        }

        /**
         * Properties of a KvHead.
         * @deprecated Use basekv.v1.KvHead.$Properties instead.
         */
        interface IKvHead extends basekv.v1.KvHead.$Properties {
        }

        /** Represents a KvHead. */
        class KvHead {

            /**
             * Constructs a new KvHead.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.KvHead.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** KvHead counter. */
            counter: number;

            /** KvHead mayExpire. */
            mayExpire: boolean;

            /**
             * Encodes the specified KvHead message. Does not implicitly {@link basekv.v1.KvHead.verify|verify} messages.
             * @param message KvHead message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.KvHead.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KvHead message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.KvHead & basekv.v1.KvHead.$Shape} KvHead
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.KvHead & basekv.v1.KvHead.$Shape;
        }

        namespace KvHead {

            /** Properties of a KvHead. */
            interface $Properties {

                /** KvHead counter */
                counter?: (number|null);

                /** KvHead mayExpire */
                mayExpire?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a KvHead. */
            type $Shape = basekv.v1.KvHead.$Properties;
        }

        /**
         * Properties of a KeyLifetime.
         * @deprecated Use basekv.v1.KeyLifetime.$Properties instead.
         */
        interface IKeyLifetime extends basekv.v1.KeyLifetime.$Properties {
        }

        /** Represents a KeyLifetime. */
        class KeyLifetime {

            /**
             * Constructs a new KeyLifetime.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.KeyLifetime.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** KeyLifetime ttlMs. */
            ttlMs: number;

            /** KeyLifetime deadlineMs. */
            deadlineMs: number;

            /** KeyLifetime renewedAt. */
            renewedAt: number;

            /** KeyLifetime lease. */
            lease?: (basekv.v1.KeyAt.$Properties|null);

            /**
             * Encodes the specified KeyLifetime message. Does not implicitly {@link basekv.v1.KeyLifetime.verify|verify} messages.
             * @param message KeyLifetime message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.KeyLifetime.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeyLifetime message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.KeyLifetime & basekv.v1.KeyLifetime.$Shape} KeyLifetime
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.KeyLifetime & basekv.v1.KeyLifetime.$Shape;
        }

        namespace KeyLifetime {

            /** Properties of a KeyLifetime. */
            interface $Properties {

                /** KeyLifetime ttlMs */
                ttlMs?: (number|null);

                /** KeyLifetime deadlineMs */
                deadlineMs?: (number|null);

                /** KeyLifetime renewedAt */
                renewedAt?: (number|null);

                /** KeyLifetime lease */
                lease?: (basekv.v1.KeyAt.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a KeyLifetime. */
            type $Shape = basekv.v1.KeyLifetime.$Properties;
        }

        /**
         * Properties of a LeaseStates.
         * @deprecated Use basekv.v1.LeaseStates.$Properties instead.
         */
        interface ILeaseStates extends basekv.v1.LeaseStates.$Properties {
        }

        /** Represents a LeaseStates. */
        class LeaseStates {

            /**
             * Constructs a new LeaseStates.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.LeaseStates.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LeaseStates ended. */
            ended: boolean[];

            /**
             * Encodes the specified LeaseStates message. Does not implicitly {@link basekv.v1.LeaseStates.verify|verify} messages.
             * @param message LeaseStates message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.LeaseStates.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LeaseStates message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.LeaseStates & basekv.v1.LeaseStates.$Shape} LeaseStates
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.LeaseStates & basekv.v1.LeaseStates.$Shape;
        }

        namespace LeaseStates {

            /** Properties of a LeaseStates. */
            interface $Properties {

                /** LeaseStates ended */
                ended?: (boolean[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LeaseStates. */
            type $Shape = basekv.v1.LeaseStates.$Properties;
        }

        /**
         * Properties of a SpanCounter.
         * @deprecated Use basekv.v1.SpanCounter.$Properties instead.
         */
        interface ISpanCounter extends basekv.v1.SpanCounter.$Properties {
        }

        /** Represents a SpanCounter. */
        class SpanCounter {

            /**
             * Constructs a new SpanCounter.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SpanCounter.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SpanCounter span. */
            span?: (basekv.v1.KeySpan.$Properties|null);

            /** SpanCounter counter. */
            counter: number;

            /**
             * Encodes the specified SpanCounter message. Does not implicitly {@link basekv.v1.SpanCounter.verify|verify} messages.
             * @param message SpanCounter message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SpanCounter.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SpanCounter message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SpanCounter & basekv.v1.SpanCounter.$Shape} SpanCounter
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SpanCounter & basekv.v1.SpanCounter.$Shape;
        }

        namespace SpanCounter {

            /** Properties of a SpanCounter. */
            interface $Properties {

                /** SpanCounter span */
                span?: (basekv.v1.KeySpan.$Properties|null);

                /** SpanCounter counter */
                counter?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SpanCounter. */
            type $Shape = basekv.v1.SpanCounter.$Properties;
        }

        /**
         * Properties of a WatchFeed.
         * @deprecated Use basekv.v1.WatchFeed.$Properties instead.
         */
        interface IWatchFeed extends basekv.v1.WatchFeed.$Properties {
        }

        /** Represents a WatchFeed. */
        class WatchFeed {

            /**
             * Constructs a new WatchFeed.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.WatchFeed.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** WatchFeed watched. */
            watched?: (basekv.v1.KeySpan.$Properties|null);

            /** WatchFeed keepMs. */
            keepMs: number;

            /** WatchFeed refreshedAt. */
            refreshedAt: number;

            /** WatchFeed floors. */
            floors: basekv.v1.SpanCounter.$Properties[];

            /** WatchFeed key. */
            key: Uint8Array;

            /** WatchFeed holder. */
            holder: string;

            /** WatchFeed opens. */
            opens: boolean;

            /**
             * Encodes the specified WatchFeed message. Does not implicitly {@link basekv.v1.WatchFeed.verify|verify} messages.
             * @param message WatchFeed message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.WatchFeed.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WatchFeed message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.WatchFeed & basekv.v1.WatchFeed.$Shape} WatchFeed
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.WatchFeed & basekv.v1.WatchFeed.$Shape;
        }

        namespace WatchFeed {

            /** Properties of a WatchFeed. */
            interface $Properties {

                /** WatchFeed watched */
                watched?: (basekv.v1.KeySpan.$Properties|null);

                /** WatchFeed keepMs */
                keepMs?: (number|null);

                /** WatchFeed refreshedAt */
                refreshedAt?: (number|null);

                /** WatchFeed floors */
                floors?: (basekv.v1.SpanCounter.$Properties[]|null);

                /** WatchFeed key */
                key?: (Uint8Array|null);

                /** WatchFeed holder */
                holder?: (string|null);

                /** WatchFeed opens */
                opens?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a WatchFeed. */
            type $Shape = basekv.v1.WatchFeed.$Properties;
        }

        /**
         * Properties of a WatchFeeds.
         * @deprecated Use basekv.v1.WatchFeeds.$Properties instead.
         */
        interface IWatchFeeds extends basekv.v1.WatchFeeds.$Properties {
        }

        /** Represents a WatchFeeds. */
        class WatchFeeds {

            /**
             * Constructs a new WatchFeeds.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.WatchFeeds.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** WatchFeeds feeds. */
            feeds: basekv.v1.WatchFeed.$Properties[];

            /**
             * Encodes the specified WatchFeeds message. Does not implicitly {@link basekv.v1.WatchFeeds.verify|verify} messages.
             * @param message WatchFeeds message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.WatchFeeds.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WatchFeeds message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.WatchFeeds & basekv.v1.WatchFeeds.$Shape} WatchFeeds
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.WatchFeeds & basekv.v1.WatchFeeds.$Shape;
        }

        namespace WatchFeeds {

            /** Properties of a WatchFeeds. */
            interface $Properties {

                /** WatchFeeds feeds */
                feeds?: (basekv.v1.WatchFeed.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a WatchFeeds. */
            type $Shape = basekv.v1.WatchFeeds.$Properties;
        }

        /**
         * Properties of a HistoryIndex.
         * @deprecated Use basekv.v1.HistoryIndex.$Properties instead.
         */
        interface IHistoryIndex extends basekv.v1.HistoryIndex.$Properties {
        }

        /** Represents a HistoryIndex. */
        class HistoryIndex {

            /**
             * Constructs a new HistoryIndex.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.HistoryIndex.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** HistoryIndex pages. */
            pages: basekv.v1.HistoryIndex.Page.$Properties[];

            /** HistoryIndex open. */
            open: boolean;

            /**
             * Encodes the specified HistoryIndex message. Does not implicitly {@link basekv.v1.HistoryIndex.verify|verify} messages.
             * @param message HistoryIndex message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.HistoryIndex.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a HistoryIndex message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.HistoryIndex & basekv.v1.HistoryIndex.$Shape} HistoryIndex
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.HistoryIndex & basekv.v1.HistoryIndex.$Shape;
        }

        namespace HistoryIndex {

            /** Properties of a HistoryIndex. */
            interface $Properties {

                /** HistoryIndex pages */
                pages?: (basekv.v1.HistoryIndex.Page.$Properties[]|null);

                /** HistoryIndex open */
                open?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a HistoryIndex. */
            type $Shape = basekv.v1.HistoryIndex.$Properties;

            /**
             * Properties of a Page.
             * @deprecated Use basekv.v1.HistoryIndex.Page.$Properties instead.
             */
            interface IPage extends basekv.v1.HistoryIndex.Page.$Properties {
            }

            /** Represents a Page. */
            class Page {

                /**
                 * Constructs a new Page.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: basekv.v1.HistoryIndex.Page.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Page number. */
                number: number;

                /** Page span. */
                span?: (basekv.v1.KeySpan.$Properties|null);

                /** Page last. */
                last: number;

                /** Page bytes. */
                bytes: number;

                /**
                 * Encodes the specified Page message. Does not implicitly {@link basekv.v1.HistoryIndex.Page.verify|verify} messages.
                 * @param message Page message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: basekv.v1.HistoryIndex.Page.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Page message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {basekv.v1.HistoryIndex.Page & basekv.v1.HistoryIndex.Page.$Shape} Page
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.HistoryIndex.Page & basekv.v1.HistoryIndex.Page.$Shape;
            }

            namespace Page {

                /** Properties of a Page. */
                interface $Properties {

                    /** Page number */
                    number?: (number|null);

                    /** Page span */
                    span?: (basekv.v1.KeySpan.$Properties|null);

                    /** Page last */
                    last?: (number|null);

                    /** Page bytes */
                    bytes?: (number|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Page. */
                type $Shape = basekv.v1.HistoryIndex.Page.$Properties;
            }
        }

        /**
         * Properties of a WatchPoll.
         * @deprecated Use basekv.v1.WatchPoll.$Properties instead.
         */
        interface IWatchPoll extends basekv.v1.WatchPoll.$Properties {
        }

        /** Represents a WatchPoll. */
        class WatchPoll {

            /**
             * Constructs a new WatchPoll.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.WatchPoll.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** WatchPoll watched. */
            watched?: (basekv.v1.KeySpan.$Properties|null);

            /** WatchPoll marks. */
            marks: basekv.v1.SpanCounter.$Properties[];

            /** WatchPoll epoch. */
            epoch: string;

            /** WatchPoll wait. */
            wait: boolean;

            /** WatchPoll holder. */
            holder: string;

            /** WatchPoll slowest. */
            slowest: number;

            /** WatchPoll immediate. */
            immediate: boolean;

            /** WatchPoll report. */
            report: boolean;

            /** WatchPoll released. */
            released: boolean;

            /** WatchPoll fence. */
            fence: boolean;

            /**
             * Encodes the specified WatchPoll message. Does not implicitly {@link basekv.v1.WatchPoll.verify|verify} messages.
             * @param message WatchPoll message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.WatchPoll.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WatchPoll message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.WatchPoll & basekv.v1.WatchPoll.$Shape} WatchPoll
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.WatchPoll & basekv.v1.WatchPoll.$Shape;
        }

        namespace WatchPoll {

            /** Properties of a WatchPoll. */
            interface $Properties {

                /** WatchPoll watched */
                watched?: (basekv.v1.KeySpan.$Properties|null);

                /** WatchPoll marks */
                marks?: (basekv.v1.SpanCounter.$Properties[]|null);

                /** WatchPoll epoch */
                epoch?: (string|null);

                /** WatchPoll wait */
                wait?: (boolean|null);

                /** WatchPoll holder */
                holder?: (string|null);

                /** WatchPoll slowest */
                slowest?: (number|null);

                /** WatchPoll immediate */
                immediate?: (boolean|null);

                /** WatchPoll report */
                report?: (boolean|null);

                /** WatchPoll released */
                released?: (boolean|null);

                /** WatchPoll fence */
                fence?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a WatchPoll. */
            type $Shape = basekv.v1.WatchPoll.$Properties;
        }

        /**
         * Properties of a WatchPolled.
         * @deprecated Use basekv.v1.WatchPolled.$Properties instead.
         */
        interface IWatchPolled extends basekv.v1.WatchPolled.$Properties {
        }

        /** Represents a WatchPolled. */
        class WatchPolled {

            /**
             * Constructs a new WatchPolled.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.WatchPolled.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** WatchPolled parts. */
            parts: basekv.v1.WatchPolled.Part.$Properties[];

            /** WatchPolled boundary. */
            boundary?: (basekv.v1.KeySpan.$Properties|null);

            /** WatchPolled epoch. */
            epoch: string;

            /** WatchPolled complete. */
            complete: boolean;

            /** WatchPolled undelivered. */
            undelivered: basekv.v1.SpanCounter.$Properties[];

            /**
             * Encodes the specified WatchPolled message. Does not implicitly {@link basekv.v1.WatchPolled.verify|verify} messages.
             * @param message WatchPolled message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.WatchPolled.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WatchPolled message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.WatchPolled & basekv.v1.WatchPolled.$Shape} WatchPolled
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.WatchPolled & basekv.v1.WatchPolled.$Shape;
        }

        namespace WatchPolled {

            /** Properties of a WatchPolled. */
            interface $Properties {

                /** WatchPolled parts */
                parts?: (basekv.v1.WatchPolled.Part.$Properties[]|null);

                /** WatchPolled boundary */
                boundary?: (basekv.v1.KeySpan.$Properties|null);

                /** WatchPolled epoch */
                epoch?: (string|null);

                /** WatchPolled complete */
                complete?: (boolean|null);

                /** WatchPolled undelivered */
                undelivered?: (basekv.v1.SpanCounter.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a WatchPolled. */
            type $Shape = basekv.v1.WatchPolled.$Properties;

            /**
             * Properties of a Part.
             * @deprecated Use basekv.v1.WatchPolled.Part.$Properties instead.
             */
            interface IPart extends basekv.v1.WatchPolled.Part.$Properties {
            }

            /** Represents a Part. */
            class Part {

                /**
                 * Constructs a new Part.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: basekv.v1.WatchPolled.Part.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Part mark. */
                mark?: (basekv.v1.SpanCounter.$Properties|null);

                /** Part events. */
                events: basekv.v1.WatchEvent.$Properties[];

                /**
                 * Encodes the specified Part message. Does not implicitly {@link basekv.v1.WatchPolled.Part.verify|verify} messages.
                 * @param message Part message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: basekv.v1.WatchPolled.Part.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Part message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {basekv.v1.WatchPolled.Part & basekv.v1.WatchPolled.Part.$Shape} Part
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.WatchPolled.Part & basekv.v1.WatchPolled.Part.$Shape;
            }

            namespace Part {

                /** Properties of a Part. */
                interface $Properties {

                    /** Part mark */
                    mark?: (basekv.v1.SpanCounter.$Properties|null);

                    /** Part events */
                    events?: (basekv.v1.WatchEvent.$Properties[]|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Part. */
                type $Shape = basekv.v1.WatchPolled.Part.$Properties;
            }
        }

        /**
         * Properties of a WatchCursor.
         * @deprecated Use basekv.v1.WatchCursor.$Properties instead.
         */
        interface IWatchCursor extends basekv.v1.WatchCursor.$Properties {
        }

        /** Represents a WatchCursor. */
        class WatchCursor {

            /**
             * Constructs a new WatchCursor.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.WatchCursor.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** WatchCursor epoch. */
            epoch: string;

            /** WatchCursor marks. */
            marks: basekv.v1.SpanCounter.$Properties[];

            /** WatchCursor page. */
            page?: (basekv.v1.KeySpan.$Properties|null);

            /** WatchCursor consumed. */
            consumed?: (basekv.v1.WatchEvent.$Properties|null);

            /** WatchCursor followed. */
            followed: basekv.v1.SpanCounter.$Properties[];

            /** WatchCursor unscanned. */
            unscanned: basekv.v1.SpanCounter.$Properties[];

            /** WatchCursor pageSince. */
            pageSince: number;

            /**
             * Encodes the specified WatchCursor message. Does not implicitly {@link basekv.v1.WatchCursor.verify|verify} messages.
             * @param message WatchCursor message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.WatchCursor.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WatchCursor message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.WatchCursor & basekv.v1.WatchCursor.$Shape} WatchCursor
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.WatchCursor & basekv.v1.WatchCursor.$Shape;
        }

        namespace WatchCursor {

            /** Properties of a WatchCursor. */
            interface $Properties {

                /** WatchCursor epoch */
                epoch?: (string|null);

                /** WatchCursor marks */
                marks?: (basekv.v1.SpanCounter.$Properties[]|null);

                /** WatchCursor page */
                page?: (basekv.v1.KeySpan.$Properties|null);

                /** WatchCursor consumed */
                consumed?: (basekv.v1.WatchEvent.$Properties|null);

                /** WatchCursor followed */
                followed?: (basekv.v1.SpanCounter.$Properties[]|null);

                /** WatchCursor unscanned */
                unscanned?: (basekv.v1.SpanCounter.$Properties[]|null);

                /** WatchCursor pageSince */
                pageSince?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a WatchCursor. */
            type $Shape = basekv.v1.WatchCursor.$Properties;
        }

        /**
         * Properties of a LeasePoll.
         * @deprecated Use basekv.v1.LeasePoll.$Properties instead.
         */
        interface ILeasePoll extends basekv.v1.LeasePoll.$Properties {
        }

        /** Represents a LeasePoll. */
        class LeasePoll {

            /**
             * Constructs a new LeasePoll.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.LeasePoll.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LeasePoll keys. */
            keys: basekv.v1.KeyAt.$Properties[];

            /** LeasePoll skipLocked. */
            skipLocked: boolean;

            /**
             * Encodes the specified LeasePoll message. Does not implicitly {@link basekv.v1.LeasePoll.verify|verify} messages.
             * @param message LeasePoll message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.LeasePoll.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LeasePoll message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.LeasePoll & basekv.v1.LeasePoll.$Shape} LeasePoll
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.LeasePoll & basekv.v1.LeasePoll.$Shape;
        }

        namespace LeasePoll {

            /** Properties of a LeasePoll. */
            interface $Properties {

                /** LeasePoll keys */
                keys?: (basekv.v1.KeyAt.$Properties[]|null);

                /** LeasePoll skipLocked */
                skipLocked?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LeasePoll. */
            type $Shape = basekv.v1.LeasePoll.$Properties;
        }

        /**
         * Properties of a LockPoll.
         * @deprecated Use basekv.v1.LockPoll.$Properties instead.
         */
        interface ILockPoll extends basekv.v1.LockPoll.$Properties {
        }

        /** Represents a LockPoll. */
        class LockPoll {

            /**
             * Constructs a new LockPoll.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.LockPoll.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LockPoll key. */
            key: Uint8Array;

            /** LockPoll ticket. */
            ticket: number;

            /** LockPoll waiter. */
            waiter: string;

            /** LockPoll leave. */
            leave: boolean;

            /** LockPoll holdMs. */
            holdMs: number;

            /** LockPoll span. */
            span?: (basekv.v1.KeySpan.$Properties|null);

            /** LockPoll onlyWrites. */
            onlyWrites: boolean;

            /**
             * Encodes the specified LockPoll message. Does not implicitly {@link basekv.v1.LockPoll.verify|verify} messages.
             * @param message LockPoll message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.LockPoll.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LockPoll message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.LockPoll & basekv.v1.LockPoll.$Shape} LockPoll
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.LockPoll & basekv.v1.LockPoll.$Shape;
        }

        namespace LockPoll {

            /** Properties of a LockPoll. */
            interface $Properties {

                /** LockPoll key */
                key?: (Uint8Array|null);

                /** LockPoll ticket */
                ticket?: (number|null);

                /** LockPoll waiter */
                waiter?: (string|null);

                /** LockPoll leave */
                leave?: (boolean|null);

                /** LockPoll holdMs */
                holdMs?: (number|null);

                /** LockPoll span */
                span?: (basekv.v1.KeySpan.$Properties|null);

                /** LockPoll onlyWrites */
                onlyWrites?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LockPoll. */
            type $Shape = basekv.v1.LockPoll.$Properties;
        }

        /**
         * Properties of a LockPollReply.
         * @deprecated Use basekv.v1.LockPollReply.$Properties instead.
         */
        interface ILockPollReply extends basekv.v1.LockPollReply.$Properties {
        }

        /** Represents a LockPollReply. */
        class LockPollReply {

            /**
             * Constructs a new LockPollReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.LockPollReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LockPollReply ticket. */
            ticket: number;

            /** LockPollReply isNext. */
            isNext: boolean;

            /** LockPollReply rest. */
            rest?: (Uint8Array|null);

            /** LockPollReply mustRejoin. */
            mustRejoin: boolean;

            /**
             * Encodes the specified LockPollReply message. Does not implicitly {@link basekv.v1.LockPollReply.verify|verify} messages.
             * @param message LockPollReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.LockPollReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LockPollReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.LockPollReply & basekv.v1.LockPollReply.$Shape} LockPollReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.LockPollReply & basekv.v1.LockPollReply.$Shape;
        }

        namespace LockPollReply {

            /** Properties of a LockPollReply. */
            interface $Properties {

                /** LockPollReply ticket */
                ticket?: (number|null);

                /** LockPollReply isNext */
                isNext?: (boolean|null);

                /** LockPollReply rest */
                rest?: (Uint8Array|null);

                /** LockPollReply mustRejoin */
                mustRejoin?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LockPollReply. */
            type $Shape = basekv.v1.LockPollReply.$Properties;
        }

        /**
         * Properties of a SpanKeys.
         * @deprecated Use basekv.v1.SpanKeys.$Properties instead.
         */
        interface ISpanKeys extends basekv.v1.SpanKeys.$Properties {
        }

        /** Represents a SpanKeys. */
        class SpanKeys {

            /**
             * Constructs a new SpanKeys.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SpanKeys.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SpanKeys keys. */
            keys: basekv.v1.KeyAt.$Properties[];

            /** SpanKeys bytes. */
            bytes: number;

            /** SpanKeys next. */
            next?: (Uint8Array|null);

            /**
             * Encodes the specified SpanKeys message. Does not implicitly {@link basekv.v1.SpanKeys.verify|verify} messages.
             * @param message SpanKeys message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SpanKeys.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SpanKeys message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SpanKeys & basekv.v1.SpanKeys.$Shape} SpanKeys
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SpanKeys & basekv.v1.SpanKeys.$Shape;
        }

        namespace SpanKeys {

            /** Properties of a SpanKeys. */
            interface $Properties {

                /** SpanKeys keys */
                keys?: (basekv.v1.KeyAt.$Properties[]|null);

                /** SpanKeys bytes */
                bytes?: (number|null);

                /** SpanKeys next */
                next?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SpanKeys. */
            type $Shape = basekv.v1.SpanKeys.$Properties;
        }

        /**
         * Properties of a KeyPage.
         * @deprecated Use basekv.v1.KeyPage.$Properties instead.
         */
        interface IKeyPage extends basekv.v1.KeyPage.$Properties {
        }

        /** Represents a KeyPage. */
        class KeyPage {

            /**
             * Constructs a new KeyPage.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.KeyPage.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** KeyPage keys. */
            keys: Uint8Array[];

            /** KeyPage next. */
            next?: (Uint8Array|null);

            /**
             * Encodes the specified KeyPage message. Does not implicitly {@link basekv.v1.KeyPage.verify|verify} messages.
             * @param message KeyPage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.KeyPage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeyPage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.KeyPage & basekv.v1.KeyPage.$Shape} KeyPage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.KeyPage & basekv.v1.KeyPage.$Shape;
        }

        namespace KeyPage {

            /** Properties of a KeyPage. */
            interface $Properties {

                /** KeyPage keys */
                keys?: (Uint8Array[]|null);

                /** KeyPage next */
                next?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a KeyPage. */
            type $Shape = basekv.v1.KeyPage.$Properties;
        }

        /**
         * Properties of a CounterAges.
         * @deprecated Use basekv.v1.CounterAges.$Properties instead.
         */
        interface ICounterAges extends basekv.v1.CounterAges.$Properties {
        }

        /** Represents a CounterAges. */
        class CounterAges {

            /**
             * Constructs a new CounterAges.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.CounterAges.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CounterAges checkpoints. */
            checkpoints: basekv.v1.CounterAges.Checkpoint.$Properties[];

            /**
             * Encodes the specified CounterAges message. Does not implicitly {@link basekv.v1.CounterAges.verify|verify} messages.
             * @param message CounterAges message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.CounterAges.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CounterAges message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.CounterAges & basekv.v1.CounterAges.$Shape} CounterAges
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.CounterAges & basekv.v1.CounterAges.$Shape;
        }

        namespace CounterAges {

            /** Properties of a CounterAges. */
            interface $Properties {

                /** CounterAges checkpoints */
                checkpoints?: (basekv.v1.CounterAges.Checkpoint.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CounterAges. */
            type $Shape = basekv.v1.CounterAges.$Properties;

            /**
             * Properties of a Checkpoint.
             * @deprecated Use basekv.v1.CounterAges.Checkpoint.$Properties instead.
             */
            interface ICheckpoint extends basekv.v1.CounterAges.Checkpoint.$Properties {
            }

            /** Represents a Checkpoint. */
            class Checkpoint {

                /**
                 * Constructs a new Checkpoint.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: basekv.v1.CounterAges.Checkpoint.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Checkpoint span. */
                span?: (basekv.v1.KeySpan.$Properties|null);

                /** Checkpoint counter. */
                counter: number;

                /** Checkpoint ageMs. */
                ageMs: number;

                /**
                 * Encodes the specified Checkpoint message. Does not implicitly {@link basekv.v1.CounterAges.Checkpoint.verify|verify} messages.
                 * @param message Checkpoint message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: basekv.v1.CounterAges.Checkpoint.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Checkpoint message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {basekv.v1.CounterAges.Checkpoint & basekv.v1.CounterAges.Checkpoint.$Shape} Checkpoint
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.CounterAges.Checkpoint & basekv.v1.CounterAges.Checkpoint.$Shape;
            }

            namespace Checkpoint {

                /** Properties of a Checkpoint. */
                interface $Properties {

                    /** Checkpoint span */
                    span?: (basekv.v1.KeySpan.$Properties|null);

                    /** Checkpoint counter */
                    counter?: (number|null);

                    /** Checkpoint ageMs */
                    ageMs?: (number|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Checkpoint. */
                type $Shape = basekv.v1.CounterAges.Checkpoint.$Properties;
            }
        }

        /**
         * Properties of a SnapshotLocate.
         * @deprecated Use basekv.v1.SnapshotLocate.$Properties instead.
         */
        interface ISnapshotLocate extends basekv.v1.SnapshotLocate.$Properties {
        }

        /** Represents a SnapshotLocate. */
        class SnapshotLocate {

            /**
             * Constructs a new SnapshotLocate.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SnapshotLocate.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SnapshotLocate key. */
            key: Uint8Array;

            /** SnapshotLocate open. */
            open?: (basekv.v1.OpenSnapshotRequest.$Properties|null);

            /**
             * Encodes the specified SnapshotLocate message. Does not implicitly {@link basekv.v1.SnapshotLocate.verify|verify} messages.
             * @param message SnapshotLocate message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SnapshotLocate.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotLocate message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SnapshotLocate & basekv.v1.SnapshotLocate.$Shape} SnapshotLocate
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SnapshotLocate & basekv.v1.SnapshotLocate.$Shape;
        }

        namespace SnapshotLocate {

            /** Properties of a SnapshotLocate. */
            interface $Properties {

                /** SnapshotLocate key */
                key?: (Uint8Array|null);

                /** SnapshotLocate open */
                open?: (basekv.v1.OpenSnapshotRequest.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SnapshotLocate. */
            type $Shape = basekv.v1.SnapshotLocate.$Properties;
        }

        /**
         * Properties of a SnapshotLocation.
         * @deprecated Use basekv.v1.SnapshotLocation.$Properties instead.
         */
        interface ISnapshotLocation extends basekv.v1.SnapshotLocation.$Properties {
        }

        /** Represents a SnapshotLocation. */
        class SnapshotLocation {

            /**
             * Constructs a new SnapshotLocation.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SnapshotLocation.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SnapshotLocation store. */
            store: string;

            /** SnapshotLocation boundary. */
            boundary?: (basekv.v1.KeySpan.$Properties|null);

            /** SnapshotLocation waitMs. */
            waitMs: number;

            /** SnapshotLocation refusal. */
            refusal: string;

            /** SnapshotLocation snapshot. */
            snapshot: string;

            /**
             * Encodes the specified SnapshotLocation message. Does not implicitly {@link basekv.v1.SnapshotLocation.verify|verify} messages.
             * @param message SnapshotLocation message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SnapshotLocation.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotLocation message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SnapshotLocation & basekv.v1.SnapshotLocation.$Shape} SnapshotLocation
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SnapshotLocation & basekv.v1.SnapshotLocation.$Shape;
        }

        namespace SnapshotLocation {

            /** Properties of a SnapshotLocation. */
            interface $Properties {

                /** SnapshotLocation store */
                store?: (string|null);

                /** SnapshotLocation boundary */
                boundary?: (basekv.v1.KeySpan.$Properties|null);

                /** SnapshotLocation waitMs */
                waitMs?: (number|null);

                /** SnapshotLocation refusal */
                refusal?: (string|null);

                /** SnapshotLocation snapshot */
                snapshot?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SnapshotLocation. */
            type $Shape = basekv.v1.SnapshotLocation.$Properties;
        }

        /**
         * Properties of a SnapshotHold.
         * @deprecated Use basekv.v1.SnapshotHold.$Properties instead.
         */
        interface ISnapshotHold extends basekv.v1.SnapshotHold.$Properties {
        }

        /** Represents a SnapshotHold. */
        class SnapshotHold {

            /**
             * Constructs a new SnapshotHold.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SnapshotHold.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SnapshotHold id. */
            id: string;

            /** SnapshotHold open. */
            open?: (basekv.v1.OpenSnapshotRequest.$Properties|null);

            /** SnapshotHold holdMs. */
            holdMs: number;

            /**
             * Encodes the specified SnapshotHold message. Does not implicitly {@link basekv.v1.SnapshotHold.verify|verify} messages.
             * @param message SnapshotHold message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SnapshotHold.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotHold message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SnapshotHold & basekv.v1.SnapshotHold.$Shape} SnapshotHold
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SnapshotHold & basekv.v1.SnapshotHold.$Shape;
        }

        namespace SnapshotHold {

            /** Properties of a SnapshotHold. */
            interface $Properties {

                /** SnapshotHold id */
                id?: (string|null);

                /** SnapshotHold open */
                open?: (basekv.v1.OpenSnapshotRequest.$Properties|null);

                /** SnapshotHold holdMs */
                holdMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SnapshotHold. */
            type $Shape = basekv.v1.SnapshotHold.$Properties;
        }

        /**
         * Properties of a SnapshotHeld.
         * @deprecated Use basekv.v1.SnapshotHeld.$Properties instead.
         */
        interface ISnapshotHeld extends basekv.v1.SnapshotHeld.$Properties {
        }

        /** Represents a SnapshotHeld. */
        class SnapshotHeld {

            /**
             * Constructs a new SnapshotHeld.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SnapshotHeld.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SnapshotHeld boundaries. */
            boundaries: basekv.v1.KeySpan.$Properties[];

            /** SnapshotHeld intents. */
            intents: basekv.v1.TxnId.$Properties[];

            /** SnapshotHeld committed. */
            committed: basekv.v1.TxnDecision.$Properties[];

            /**
             * Encodes the specified SnapshotHeld message. Does not implicitly {@link basekv.v1.SnapshotHeld.verify|verify} messages.
             * @param message SnapshotHeld message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SnapshotHeld.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotHeld message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SnapshotHeld & basekv.v1.SnapshotHeld.$Shape} SnapshotHeld
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SnapshotHeld & basekv.v1.SnapshotHeld.$Shape;
        }

        namespace SnapshotHeld {

            /** Properties of a SnapshotHeld. */
            interface $Properties {

                /** SnapshotHeld boundaries */
                boundaries?: (basekv.v1.KeySpan.$Properties[]|null);

                /** SnapshotHeld intents */
                intents?: (basekv.v1.TxnId.$Properties[]|null);

                /** SnapshotHeld committed */
                committed?: (basekv.v1.TxnDecision.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SnapshotHeld. */
            type $Shape = basekv.v1.SnapshotHeld.$Properties;
        }

        /**
         * Properties of a SnapshotConfirm.
         * @deprecated Use basekv.v1.SnapshotConfirm.$Properties instead.
         */
        interface ISnapshotConfirm extends basekv.v1.SnapshotConfirm.$Properties {
        }

        /** Represents a SnapshotConfirm. */
        class SnapshotConfirm {

            /**
             * Constructs a new SnapshotConfirm.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SnapshotConfirm.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SnapshotConfirm id. */
            id: string;

            /** SnapshotConfirm parts. */
            parts: basekv.v1.SnapshotConfirm.Part.$Properties[];

            /** SnapshotConfirm committed. */
            committed: basekv.v1.TxnDecision.$Properties[];

            /**
             * Encodes the specified SnapshotConfirm message. Does not implicitly {@link basekv.v1.SnapshotConfirm.verify|verify} messages.
             * @param message SnapshotConfirm message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SnapshotConfirm.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotConfirm message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SnapshotConfirm & basekv.v1.SnapshotConfirm.$Shape} SnapshotConfirm
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SnapshotConfirm & basekv.v1.SnapshotConfirm.$Shape;
        }

        namespace SnapshotConfirm {

            /** Properties of a SnapshotConfirm. */
            interface $Properties {

                /** SnapshotConfirm id */
                id?: (string|null);

                /** SnapshotConfirm parts */
                parts?: (basekv.v1.SnapshotConfirm.Part.$Properties[]|null);

                /** SnapshotConfirm committed */
                committed?: (basekv.v1.TxnDecision.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SnapshotConfirm. */
            type $Shape = basekv.v1.SnapshotConfirm.$Properties;

            /**
             * Properties of a Part.
             * @deprecated Use basekv.v1.SnapshotConfirm.Part.$Properties instead.
             */
            interface IPart extends basekv.v1.SnapshotConfirm.Part.$Properties {
            }

            /** Represents a Part. */
            class Part {

                /**
                 * Constructs a new Part.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: basekv.v1.SnapshotConfirm.Part.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Part span. */
                span?: (basekv.v1.KeySpan.$Properties|null);

                /** Part store. */
                store: string;

                /**
                 * Encodes the specified Part message. Does not implicitly {@link basekv.v1.SnapshotConfirm.Part.verify|verify} messages.
                 * @param message Part message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: basekv.v1.SnapshotConfirm.Part.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Part message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {basekv.v1.SnapshotConfirm.Part & basekv.v1.SnapshotConfirm.Part.$Shape} Part
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SnapshotConfirm.Part & basekv.v1.SnapshotConfirm.Part.$Shape;
            }

            namespace Part {

                /** Properties of a Part. */
                interface $Properties {

                    /** Part span */
                    span?: (basekv.v1.KeySpan.$Properties|null);

                    /** Part store */
                    store?: (string|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Part. */
                type $Shape = basekv.v1.SnapshotConfirm.Part.$Properties;
            }
        }

        /**
         * Properties of a SnapshotCall.
         * @deprecated Use basekv.v1.SnapshotCall.$Properties instead.
         */
        interface ISnapshotCall extends basekv.v1.SnapshotCall.$Properties {
        }

        /** Represents a SnapshotCall. */
        class SnapshotCall {

            /**
             * Constructs a new SnapshotCall.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SnapshotCall.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SnapshotCall id. */
            id: string;

            /** SnapshotCall scan. */
            scan?: (basekv.v1.ScanRequest.$Properties|null);

            /** SnapshotCall relay. */
            relay: boolean;

            /** SnapshotCall isRead. */
            isRead: boolean;

            /**
             * Encodes the specified SnapshotCall message. Does not implicitly {@link basekv.v1.SnapshotCall.verify|verify} messages.
             * @param message SnapshotCall message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SnapshotCall.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotCall message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SnapshotCall & basekv.v1.SnapshotCall.$Shape} SnapshotCall
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SnapshotCall & basekv.v1.SnapshotCall.$Shape;
        }

        namespace SnapshotCall {

            /** Properties of a SnapshotCall. */
            interface $Properties {

                /** SnapshotCall id */
                id?: (string|null);

                /** SnapshotCall scan */
                scan?: (basekv.v1.ScanRequest.$Properties|null);

                /** SnapshotCall relay */
                relay?: (boolean|null);

                /** SnapshotCall isRead */
                isRead?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SnapshotCall. */
            type $Shape = basekv.v1.SnapshotCall.$Properties;
        }

        /**
         * Properties of a LiveRequest.
         * @deprecated Use basekv.v1.LiveRequest.$Properties instead.
         */
        interface ILiveRequest extends basekv.v1.LiveRequest.$Properties {
        }

        /** Represents a LiveRequest. */
        class LiveRequest {

            /**
             * Constructs a new LiveRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.LiveRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LiveRequest listen. */
            listen: string[];

            /** LiveRequest leave. */
            leave: string[];

            /** LiveRequest messages. */
            messages: basekv.v1.LiveMessage.$Properties[];

            /** LiveRequest heartbeat. */
            heartbeat?: (basekv.v1.BrokerHeartbeat.$Properties|null);

            /** LiveRequest answers. */
            answers: basekv.v1.ClientAnswer.$Properties[];

            /**
             * Encodes the specified LiveRequest message. Does not implicitly {@link basekv.v1.LiveRequest.verify|verify} messages.
             * @param message LiveRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.LiveRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LiveRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.LiveRequest & basekv.v1.LiveRequest.$Shape} LiveRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.LiveRequest & basekv.v1.LiveRequest.$Shape;
        }

        namespace LiveRequest {

            /** Properties of a LiveRequest. */
            interface $Properties {

                /** LiveRequest listen */
                listen?: (string[]|null);

                /** LiveRequest leave */
                leave?: (string[]|null);

                /** LiveRequest messages */
                messages?: (basekv.v1.LiveMessage.$Properties[]|null);

                /** LiveRequest heartbeat */
                heartbeat?: (basekv.v1.BrokerHeartbeat.$Properties|null);

                /** LiveRequest answers */
                answers?: (basekv.v1.ClientAnswer.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LiveRequest. */
            type $Shape = basekv.v1.LiveRequest.$Properties;
        }

        /**
         * Properties of a BrokerHeartbeat.
         * @deprecated Use basekv.v1.BrokerHeartbeat.$Properties instead.
         */
        interface IBrokerHeartbeat extends basekv.v1.BrokerHeartbeat.$Properties {
        }

        /** Represents a BrokerHeartbeat. */
        class BrokerHeartbeat {

            /**
             * Constructs a new BrokerHeartbeat.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.BrokerHeartbeat.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BrokerHeartbeat id. */
            id: string;

            /** BrokerHeartbeat startedMs. */
            startedMs: number;

            /** BrokerHeartbeat sequence. */
            sequence: number;

            /** BrokerHeartbeat version. */
            version: string;

            /** BrokerHeartbeat listeners. */
            listeners: string[];

            /** BrokerHeartbeat clients. */
            clients: number;

            /** BrokerHeartbeat stopped. */
            stopped: boolean;

            /** BrokerHeartbeat answersQuestions. */
            answersQuestions: boolean;

            /**
             * Encodes the specified BrokerHeartbeat message. Does not implicitly {@link basekv.v1.BrokerHeartbeat.verify|verify} messages.
             * @param message BrokerHeartbeat message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.BrokerHeartbeat.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BrokerHeartbeat message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.BrokerHeartbeat & basekv.v1.BrokerHeartbeat.$Shape} BrokerHeartbeat
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.BrokerHeartbeat & basekv.v1.BrokerHeartbeat.$Shape;
        }

        namespace BrokerHeartbeat {

            /** Properties of a BrokerHeartbeat. */
            interface $Properties {

                /** BrokerHeartbeat id */
                id?: (string|null);

                /** BrokerHeartbeat startedMs */
                startedMs?: (number|null);

                /** BrokerHeartbeat sequence */
                sequence?: (number|null);

                /** BrokerHeartbeat version */
                version?: (string|null);

                /** BrokerHeartbeat listeners */
                listeners?: (string[]|null);

                /** BrokerHeartbeat clients */
                clients?: (number|null);

                /** BrokerHeartbeat stopped */
                stopped?: (boolean|null);

                /** BrokerHeartbeat answersQuestions */
                answersQuestions?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BrokerHeartbeat. */
            type $Shape = basekv.v1.BrokerHeartbeat.$Properties;
        }

        /**
         * Properties of a ClientQuestion.
         * @deprecated Use basekv.v1.ClientQuestion.$Properties instead.
         */
        interface IClientQuestion extends basekv.v1.ClientQuestion.$Properties {
        }

        /** Represents a ClientQuestion. */
        class ClientQuestion {

            /**
             * Constructs a new ClientQuestion.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ClientQuestion.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ClientQuestion number. */
            number: number;

            /** ClientQuestion client. */
            client: string;

            /** ClientQuestion disconnect. */
            disconnect: boolean;

            /**
             * Encodes the specified ClientQuestion message. Does not implicitly {@link basekv.v1.ClientQuestion.verify|verify} messages.
             * @param message ClientQuestion message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ClientQuestion.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClientQuestion message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ClientQuestion & basekv.v1.ClientQuestion.$Shape} ClientQuestion
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ClientQuestion & basekv.v1.ClientQuestion.$Shape;
        }

        namespace ClientQuestion {

            /** Properties of a ClientQuestion. */
            interface $Properties {

                /** ClientQuestion number */
                number?: (number|null);

                /** ClientQuestion client */
                client?: (string|null);

                /** ClientQuestion disconnect */
                disconnect?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ClientQuestion. */
            type $Shape = basekv.v1.ClientQuestion.$Properties;
        }

        /**
         * Properties of a ClientAnswer.
         * @deprecated Use basekv.v1.ClientAnswer.$Properties instead.
         */
        interface IClientAnswer extends basekv.v1.ClientAnswer.$Properties {
        }

        /** Represents a ClientAnswer. */
        class ClientAnswer {

            /**
             * Constructs a new ClientAnswer.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ClientAnswer.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ClientAnswer number. */
            number: number;

            /** ClientAnswer connection. */
            connection?: (basekv.v1.ClientConnection.$Properties|null);

            /**
             * Encodes the specified ClientAnswer message. Does not implicitly {@link basekv.v1.ClientAnswer.verify|verify} messages.
             * @param message ClientAnswer message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ClientAnswer.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClientAnswer message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ClientAnswer & basekv.v1.ClientAnswer.$Shape} ClientAnswer
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ClientAnswer & basekv.v1.ClientAnswer.$Shape;
        }

        namespace ClientAnswer {

            /** Properties of a ClientAnswer. */
            interface $Properties {

                /** ClientAnswer number */
                number?: (number|null);

                /** ClientAnswer connection */
                connection?: (basekv.v1.ClientConnection.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ClientAnswer. */
            type $Shape = basekv.v1.ClientAnswer.$Properties;
        }

        /**
         * Properties of a ClientConnection.
         * @deprecated Use basekv.v1.ClientConnection.$Properties instead.
         */
        interface IClientConnection extends basekv.v1.ClientConnection.$Properties {
        }

        /** Represents a ClientConnection. */
        class ClientConnection {

            /**
             * Constructs a new ClientConnection.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ClientConnection.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ClientConnection address. */
            address: string;

            /** ClientConnection transport. */
            transport: string;

            /** ClientConnection user. */
            user: string;

            /** ClientConnection protocolLevel. */
            protocolLevel: number;

            /** ClientConnection connectedMs. */
            connectedMs: number;

            /** ClientConnection inFlight. */
            inFlight: number;

            /** ClientConnection buffered. */
            buffered: number;

            /** ClientConnection subscriptions. */
            subscriptions: basekv.v1.ClientSubscription.$Properties[];

            /** ClientConnection subscriptionCount. */
            subscriptionCount: number;

            /**
             * Encodes the specified ClientConnection message. Does not implicitly {@link basekv.v1.ClientConnection.verify|verify} messages.
             * @param message ClientConnection message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ClientConnection.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClientConnection message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ClientConnection & basekv.v1.ClientConnection.$Shape} ClientConnection
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ClientConnection & basekv.v1.ClientConnection.$Shape;
        }

        namespace ClientConnection {

            /** Properties of a ClientConnection. */
            interface $Properties {

                /** ClientConnection address */
                address?: (string|null);

                /** ClientConnection transport */
                transport?: (string|null);

                /** ClientConnection user */
                user?: (string|null);

                /** ClientConnection protocolLevel */
                protocolLevel?: (number|null);

                /** ClientConnection connectedMs */
                connectedMs?: (number|null);

                /** ClientConnection inFlight */
                inFlight?: (number|null);

                /** ClientConnection buffered */
                buffered?: (number|null);

                /** ClientConnection subscriptions */
                subscriptions?: (basekv.v1.ClientSubscription.$Properties[]|null);

                /** ClientConnection subscriptionCount */
                subscriptionCount?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ClientConnection. */
            type $Shape = basekv.v1.ClientConnection.$Properties;
        }

        /**
         * Properties of a ClientSubscription.
         * @deprecated Use basekv.v1.ClientSubscription.$Properties instead.
         */
        interface IClientSubscription extends basekv.v1.ClientSubscription.$Properties {
        }

        /** Represents a ClientSubscription. */
        class ClientSubscription {

            /**
             * Constructs a new ClientSubscription.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ClientSubscription.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ClientSubscription filter. */
            filter: string;

            /** ClientSubscription qos. */
            qos: number;

            /**
             * Encodes the specified ClientSubscription message. Does not implicitly {@link basekv.v1.ClientSubscription.verify|verify} messages.
             * @param message ClientSubscription message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ClientSubscription.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClientSubscription message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ClientSubscription & basekv.v1.ClientSubscription.$Shape} ClientSubscription
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ClientSubscription & basekv.v1.ClientSubscription.$Shape;
        }

        namespace ClientSubscription {

            /** Properties of a ClientSubscription. */
            interface $Properties {

                /** ClientSubscription filter */
                filter?: (string|null);

                /** ClientSubscription qos */
                qos?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ClientSubscription. */
            type $Shape = basekv.v1.ClientSubscription.$Properties;
        }

        /** BrokerRecordState enum. */
        enum BrokerRecordState {

            /** BROKER_UP value */
            BROKER_UP = 0,

            /** BROKER_DOWN value */
            BROKER_DOWN = 1,

            /** BROKER_STOPPED value */
            BROKER_STOPPED = 2,

            /** BROKER_FORGOTTEN value */
            BROKER_FORGOTTEN = 3
        }

        /**
         * Properties of a BrokerRecord.
         * @deprecated Use basekv.v1.BrokerRecord.$Properties instead.
         */
        interface IBrokerRecord extends basekv.v1.BrokerRecord.$Properties {
        }

        /** Represents a BrokerRecord. */
        class BrokerRecord {

            /**
             * Constructs a new BrokerRecord.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.BrokerRecord.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BrokerRecord tenant. */
            tenant: string;

            /** BrokerRecord heartbeat. */
            heartbeat?: (basekv.v1.BrokerHeartbeat.$Properties|null);

            /** BrokerRecord ageMs. */
            ageMs: number;

            /** BrokerRecord state. */
            state: basekv.v1.BrokerRecordState;

            /**
             * Encodes the specified BrokerRecord message. Does not implicitly {@link basekv.v1.BrokerRecord.verify|verify} messages.
             * @param message BrokerRecord message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.BrokerRecord.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BrokerRecord message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.BrokerRecord & basekv.v1.BrokerRecord.$Shape} BrokerRecord
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.BrokerRecord & basekv.v1.BrokerRecord.$Shape;
        }

        namespace BrokerRecord {

            /** Properties of a BrokerRecord. */
            interface $Properties {

                /** BrokerRecord tenant */
                tenant?: (string|null);

                /** BrokerRecord heartbeat */
                heartbeat?: (basekv.v1.BrokerHeartbeat.$Properties|null);

                /** BrokerRecord ageMs */
                ageMs?: (number|null);

                /** BrokerRecord state */
                state?: (basekv.v1.BrokerRecordState|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BrokerRecord. */
            type $Shape = basekv.v1.BrokerRecord.$Properties;
        }

        /**
         * Properties of a BrokerRecords.
         * @deprecated Use basekv.v1.BrokerRecords.$Properties instead.
         */
        interface IBrokerRecords extends basekv.v1.BrokerRecords.$Properties {
        }

        /** Represents a BrokerRecords. */
        class BrokerRecords {

            /**
             * Constructs a new BrokerRecords.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.BrokerRecords.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BrokerRecords records. */
            records: basekv.v1.BrokerRecord.$Properties[];

            /**
             * Encodes the specified BrokerRecords message. Does not implicitly {@link basekv.v1.BrokerRecords.verify|verify} messages.
             * @param message BrokerRecords message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.BrokerRecords.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BrokerRecords message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.BrokerRecords & basekv.v1.BrokerRecords.$Shape} BrokerRecords
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.BrokerRecords & basekv.v1.BrokerRecords.$Shape;
        }

        namespace BrokerRecords {

            /** Properties of a BrokerRecords. */
            interface $Properties {

                /** BrokerRecords records */
                records?: (basekv.v1.BrokerRecord.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BrokerRecords. */
            type $Shape = basekv.v1.BrokerRecords.$Properties;
        }

        /**
         * Properties of a LiveMessage.
         * @deprecated Use basekv.v1.LiveMessage.$Properties instead.
         */
        interface ILiveMessage extends basekv.v1.LiveMessage.$Properties {
        }

        /** Represents a LiveMessage. */
        class LiveMessage {

            /**
             * Constructs a new LiveMessage.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.LiveMessage.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LiveMessage topic. */
            topic: string;

            /** LiveMessage payload. */
            payload: Uint8Array;

            /** LiveMessage sender. */
            sender: Uint8Array;

            /** LiveMessage number. */
            number: number;

            /**
             * Encodes the specified LiveMessage message. Does not implicitly {@link basekv.v1.LiveMessage.verify|verify} messages.
             * @param message LiveMessage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.LiveMessage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LiveMessage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.LiveMessage & basekv.v1.LiveMessage.$Shape} LiveMessage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.LiveMessage & basekv.v1.LiveMessage.$Shape;
        }

        namespace LiveMessage {

            /** Properties of a LiveMessage. */
            interface $Properties {

                /** LiveMessage topic */
                topic?: (string|null);

                /** LiveMessage payload */
                payload?: (Uint8Array|null);

                /** LiveMessage sender */
                sender?: (Uint8Array|null);

                /** LiveMessage number */
                number?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LiveMessage. */
            type $Shape = basekv.v1.LiveMessage.$Properties;
        }

        /**
         * Properties of a LiveEvent.
         * @deprecated Use basekv.v1.LiveEvent.$Properties instead.
         */
        interface ILiveEvent extends basekv.v1.LiveEvent.$Properties {
        }

        /** Represents a LiveEvent. */
        class LiveEvent {

            /**
             * Constructs a new LiveEvent.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.LiveEvent.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LiveEvent messages. */
            messages: basekv.v1.LiveMessage.$Properties[];

            /** LiveEvent done. */
            done: number;

            /** LiveEvent nodes. */
            nodes: string[];

            /** LiveEvent missed. */
            missed: number;

            /** LiveEvent programs. */
            programs: number;

            /** LiveEvent filtersMax. */
            filtersMax: number;

            /** LiveEvent questions. */
            questions: basekv.v1.ClientQuestion.$Properties[];

            /**
             * Encodes the specified LiveEvent message. Does not implicitly {@link basekv.v1.LiveEvent.verify|verify} messages.
             * @param message LiveEvent message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.LiveEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LiveEvent message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.LiveEvent & basekv.v1.LiveEvent.$Shape} LiveEvent
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.LiveEvent & basekv.v1.LiveEvent.$Shape;
        }

        namespace LiveEvent {

            /** Properties of a LiveEvent. */
            interface $Properties {

                /** LiveEvent messages */
                messages?: (basekv.v1.LiveMessage.$Properties[]|null);

                /** LiveEvent done */
                done?: (number|null);

                /** LiveEvent nodes */
                nodes?: (string[]|null);

                /** LiveEvent missed */
                missed?: (number|null);

                /** LiveEvent programs */
                programs?: (number|null);

                /** LiveEvent filtersMax */
                filtersMax?: (number|null);

                /** LiveEvent questions */
                questions?: (basekv.v1.ClientQuestion.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LiveEvent. */
            type $Shape = basekv.v1.LiveEvent.$Properties;
        }

        /**
         * Properties of a RawInsertRequest.
         * @deprecated Use basekv.v1.RawInsertRequest.$Properties instead.
         */
        interface IRawInsertRequest extends basekv.v1.RawInsertRequest.$Properties {
        }

        /** Represents a RawInsertRequest. */
        class RawInsertRequest {

            /**
             * Constructs a new RawInsertRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.RawInsertRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RawInsertRequest tenant. */
            tenant: string;

            /** RawInsertRequest messages. */
            messages: Uint8Array[];

            /** RawInsertRequest targets. */
            targets: basekv.v1.InsertTarget.$Properties[];

            /** RawInsertRequest create. */
            create: boolean;

            /** RawInsertRequest queueMax. */
            queueMax: number;

            /** RawInsertRequest nowMs. */
            nowMs: number;

            /** RawInsertRequest expirySeconds. */
            expirySeconds: number;

            /** RawInsertRequest ignoresAbsence. */
            ignoresAbsence: boolean;

            /** RawInsertRequest absentBacklogBytesMax. */
            absentBacklogBytesMax: number;

            /** RawInsertRequest backlogBytesMax. */
            backlogBytesMax: number;

            /** RawInsertRequest callerMs. */
            callerMs: number;

            /** RawInsertRequest defaults. */
            defaults?: (basekv.v1.InboxDefaults.$Properties|null);

            /**
             * Encodes the specified RawInsertRequest message. Does not implicitly {@link basekv.v1.RawInsertRequest.verify|verify} messages.
             * @param message RawInsertRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.RawInsertRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RawInsertRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.RawInsertRequest & basekv.v1.RawInsertRequest.$Shape} RawInsertRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.RawInsertRequest & basekv.v1.RawInsertRequest.$Shape;
        }

        namespace RawInsertRequest {

            /** Properties of a RawInsertRequest. */
            interface $Properties {

                /** RawInsertRequest tenant */
                tenant?: (string|null);

                /** RawInsertRequest messages */
                messages?: (Uint8Array[]|null);

                /** RawInsertRequest targets */
                targets?: (basekv.v1.InsertTarget.$Properties[]|null);

                /** RawInsertRequest create */
                create?: (boolean|null);

                /** RawInsertRequest queueMax */
                queueMax?: (number|null);

                /** RawInsertRequest nowMs */
                nowMs?: (number|null);

                /** RawInsertRequest expirySeconds */
                expirySeconds?: (number|null);

                /** RawInsertRequest ignoresAbsence */
                ignoresAbsence?: (boolean|null);

                /** RawInsertRequest absentBacklogBytesMax */
                absentBacklogBytesMax?: (number|null);

                /** RawInsertRequest backlogBytesMax */
                backlogBytesMax?: (number|null);

                /** RawInsertRequest callerMs */
                callerMs?: (number|null);

                /** RawInsertRequest defaults */
                defaults?: (basekv.v1.InboxDefaults.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RawInsertRequest. */
            type $Shape = basekv.v1.RawInsertRequest.$Properties;
        }

        /**
         * Properties of a RawInsertReply.
         * @deprecated Use basekv.v1.RawInsertReply.$Properties instead.
         */
        interface IRawInsertReply extends basekv.v1.RawInsertReply.$Properties {
        }

        /** Represents a RawInsertReply. */
        class RawInsertReply {

            /**
             * Constructs a new RawInsertReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.RawInsertReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RawInsertReply results. */
            results: basekv.v1.InboxResult[];

            /** RawInsertReply incarnations. */
            incarnations: number[];

            /** RawInsertReply sequences. */
            sequences: number[];

            /** RawInsertReply counts. */
            counts: number[];

            /**
             * Encodes the specified RawInsertReply message. Does not implicitly {@link basekv.v1.RawInsertReply.verify|verify} messages.
             * @param message RawInsertReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.RawInsertReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RawInsertReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.RawInsertReply & basekv.v1.RawInsertReply.$Shape} RawInsertReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.RawInsertReply & basekv.v1.RawInsertReply.$Shape;
        }

        namespace RawInsertReply {

            /** Properties of a RawInsertReply. */
            interface $Properties {

                /** RawInsertReply results */
                results?: (basekv.v1.InboxResult[]|null);

                /** RawInsertReply incarnations */
                incarnations?: (number[]|null);

                /** RawInsertReply sequences */
                sequences?: (number[]|null);

                /** RawInsertReply counts */
                counts?: (number[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RawInsertReply. */
            type $Shape = basekv.v1.RawInsertReply.$Properties;
        }

        /**
         * Properties of a MessageHead.
         * @deprecated Use basekv.v1.MessageHead.$Properties instead.
         */
        interface IMessageHead extends basekv.v1.MessageHead.$Properties {
        }

        /** Represents a MessageHead. */
        class MessageHead {

            /**
             * Constructs a new MessageHead.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.MessageHead.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MessageHead qos. */
            qos: number;

            /** MessageHead broker. */
            broker: Uint8Array;

            /** MessageHead brokerCounter. */
            brokerCounter: number;

            /** MessageHead expiresMs. */
            expiresMs: number;

            /**
             * Encodes the specified MessageHead message. Does not implicitly {@link basekv.v1.MessageHead.verify|verify} messages.
             * @param message MessageHead message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.MessageHead.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MessageHead message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.MessageHead & basekv.v1.MessageHead.$Shape} MessageHead
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.MessageHead & basekv.v1.MessageHead.$Shape;
        }

        namespace MessageHead {

            /** Properties of a MessageHead. */
            interface $Properties {

                /** MessageHead qos */
                qos?: (number|null);

                /** MessageHead broker */
                broker?: (Uint8Array|null);

                /** MessageHead brokerCounter */
                brokerCounter?: (number|null);

                /** MessageHead expiresMs */
                expiresMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MessageHead. */
            type $Shape = basekv.v1.MessageHead.$Properties;
        }

        /**
         * Properties of a RawPipelineRequest.
         * @deprecated Use basekv.v1.RawPipelineRequest.$Properties instead.
         */
        interface IRawPipelineRequest extends basekv.v1.RawPipelineRequest.$Properties {
        }

        /** Represents a RawPipelineRequest. */
        class RawPipelineRequest {

            /**
             * Constructs a new RawPipelineRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.RawPipelineRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RawPipelineRequest ops. */
            ops: basekv.v1.RawPipelineOp.$Properties[];

            /**
             * Encodes the specified RawPipelineRequest message. Does not implicitly {@link basekv.v1.RawPipelineRequest.verify|verify} messages.
             * @param message RawPipelineRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.RawPipelineRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RawPipelineRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.RawPipelineRequest & basekv.v1.RawPipelineRequest.$Shape} RawPipelineRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.RawPipelineRequest & basekv.v1.RawPipelineRequest.$Shape;
        }

        namespace RawPipelineRequest {

            /** Properties of a RawPipelineRequest. */
            interface $Properties {

                /** RawPipelineRequest ops */
                ops?: (basekv.v1.RawPipelineOp.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RawPipelineRequest. */
            type $Shape = {
              ops?: basekv.v1.RawPipelineOp.$Shape[]|null;
              $unknowns?: Uint8Array[];
            };
        }

        /**
         * Properties of a RawPipelineOp.
         * @deprecated Use basekv.v1.RawPipelineOp.$Properties instead.
         */
        interface IRawPipelineOp extends basekv.v1.RawPipelineOp.$Properties {
        }

        /** Represents a RawPipelineOp. */
        class RawPipelineOp {

            /**
             * Constructs a new RawPipelineOp.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.RawPipelineOp.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RawPipelineOp id. */
            id: number;

            /** RawPipelineOp put. */
            put?: (Uint8Array|null);

            /** RawPipelineOp get. */
            get?: (Uint8Array|null);

            /** RawPipelineOp delete. */
            delete?: (Uint8Array|null);

            /** RawPipelineOp compareAndSet. */
            compareAndSet?: (Uint8Array|null);

            /** RawPipelineOp batch. */
            batch?: (Uint8Array|null);

            /** RawPipelineOp scan. */
            scan?: (Uint8Array|null);

            /** RawPipelineOp call. */
            call?: (Uint8Array|null);

            /** RawPipelineOp txn. */
            txn?: (Uint8Array|null);

            /** RawPipelineOp renew. */
            renew?: (Uint8Array|null);

            /** RawPipelineOp remove. */
            remove?: (Uint8Array|null);

            /** RawPipelineOp increment. */
            increment?: (Uint8Array|null);

            /** RawPipelineOp readSnapshot. */
            readSnapshot?: (Uint8Array|null);

            /** RawPipelineOp deleteRange. */
            deleteRange?: (Uint8Array|null);

            /** RawPipelineOp sequence. */
            sequence: number;

            /** RawPipelineOp seen. */
            seen: number;

            /** RawPipelineOp retry. */
            retry: boolean;

            /** RawPipelineOp timeoutMs. */
            timeoutMs: number;

            /** RawPipelineOp op. */
            op?: ("put"|"get"|"delete"|"compareAndSet"|"batch"|"scan"|"call"|"txn"|"renew"|"remove"|"increment"|"readSnapshot"|"deleteRange");

            /**
             * Encodes the specified RawPipelineOp message. Does not implicitly {@link basekv.v1.RawPipelineOp.verify|verify} messages.
             * @param message RawPipelineOp message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.RawPipelineOp.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RawPipelineOp message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.RawPipelineOp & basekv.v1.RawPipelineOp.$Shape} RawPipelineOp
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.RawPipelineOp & basekv.v1.RawPipelineOp.$Shape;
        }

        namespace RawPipelineOp {

            /** Properties of a RawPipelineOp. */
            interface $Properties {

                /** RawPipelineOp id */
                id?: (number|null);

                /** RawPipelineOp put */
                put?: (Uint8Array|null);

                /** RawPipelineOp get */
                get?: (Uint8Array|null);

                /** RawPipelineOp delete */
                "delete"?: (Uint8Array|null);

                /** RawPipelineOp compareAndSet */
                compareAndSet?: (Uint8Array|null);

                /** RawPipelineOp batch */
                batch?: (Uint8Array|null);

                /** RawPipelineOp scan */
                scan?: (Uint8Array|null);

                /** RawPipelineOp call */
                call?: (Uint8Array|null);

                /** RawPipelineOp txn */
                txn?: (Uint8Array|null);

                /** RawPipelineOp renew */
                renew?: (Uint8Array|null);

                /** RawPipelineOp remove */
                remove?: (Uint8Array|null);

                /** RawPipelineOp increment */
                increment?: (Uint8Array|null);

                /** RawPipelineOp readSnapshot */
                readSnapshot?: (Uint8Array|null);

                /** RawPipelineOp deleteRange */
                deleteRange?: (Uint8Array|null);

                /** RawPipelineOp sequence */
                sequence?: (number|null);

                /** RawPipelineOp seen */
                seen?: (number|null);

                /** RawPipelineOp retry */
                retry?: (boolean|null);

                /** RawPipelineOp timeoutMs */
                timeoutMs?: (number|null);

                /** RawPipelineOp op */
                op?: ("put"|"get"|"delete"|"compareAndSet"|"batch"|"scan"|"call"|"txn"|"renew"|"remove"|"increment"|"readSnapshot"|"deleteRange");

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Narrowed shape of a RawPipelineOp. */
            type $Shape = {
              id?: number|null;
              put?: Uint8Array|null;
              get?: Uint8Array|null;
              "delete"?: Uint8Array|null;
              compareAndSet?: Uint8Array|null;
              batch?: Uint8Array|null;
              scan?: Uint8Array|null;
              call?: Uint8Array|null;
              txn?: Uint8Array|null;
              renew?: Uint8Array|null;
              remove?: Uint8Array|null;
              increment?: Uint8Array|null;
              readSnapshot?: Uint8Array|null;
              deleteRange?: Uint8Array|null;
              sequence?: number|null;
              seen?: number|null;
              retry?: boolean|null;
              timeoutMs?: number|null;
              $unknowns?: Uint8Array[];
            } & (
              ({ op?: undefined; put?: null; get?: null; "delete"?: null; compareAndSet?: null; batch?: null; scan?: null; call?: null; txn?: null; renew?: null; remove?: null; increment?: null; readSnapshot?: null; deleteRange?: null }|{ op?: "put"; put: Uint8Array; get?: null; "delete"?: null; compareAndSet?: null; batch?: null; scan?: null; call?: null; txn?: null; renew?: null; remove?: null; increment?: null; readSnapshot?: null; deleteRange?: null }|{ op?: "get"; put?: null; get: Uint8Array; "delete"?: null; compareAndSet?: null; batch?: null; scan?: null; call?: null; txn?: null; renew?: null; remove?: null; increment?: null; readSnapshot?: null; deleteRange?: null }|{ op?: "delete"; put?: null; get?: null; "delete": Uint8Array; compareAndSet?: null; batch?: null; scan?: null; call?: null; txn?: null; renew?: null; remove?: null; increment?: null; readSnapshot?: null; deleteRange?: null }|{ op?: "compareAndSet"; put?: null; get?: null; "delete"?: null; compareAndSet: Uint8Array; batch?: null; scan?: null; call?: null; txn?: null; renew?: null; remove?: null; increment?: null; readSnapshot?: null; deleteRange?: null }|{ op?: "batch"; put?: null; get?: null; "delete"?: null; compareAndSet?: null; batch: Uint8Array; scan?: null; call?: null; txn?: null; renew?: null; remove?: null; increment?: null; readSnapshot?: null; deleteRange?: null }|{ op?: "scan"; put?: null; get?: null; "delete"?: null; compareAndSet?: null; batch?: null; scan: Uint8Array; call?: null; txn?: null; renew?: null; remove?: null; increment?: null; readSnapshot?: null; deleteRange?: null }|{ op?: "call"; put?: null; get?: null; "delete"?: null; compareAndSet?: null; batch?: null; scan?: null; call: Uint8Array; txn?: null; renew?: null; remove?: null; increment?: null; readSnapshot?: null; deleteRange?: null }|{ op?: "txn"; put?: null; get?: null; "delete"?: null; compareAndSet?: null; batch?: null; scan?: null; call?: null; txn: Uint8Array; renew?: null; remove?: null; increment?: null; readSnapshot?: null; deleteRange?: null }|{ op?: "renew"; put?: null; get?: null; "delete"?: null; compareAndSet?: null; batch?: null; scan?: null; call?: null; txn?: null; renew: Uint8Array; remove?: null; increment?: null; readSnapshot?: null; deleteRange?: null }|{ op?: "remove"; put?: null; get?: null; "delete"?: null; compareAndSet?: null; batch?: null; scan?: null; call?: null; txn?: null; renew?: null; remove: Uint8Array; increment?: null; readSnapshot?: null; deleteRange?: null }|{ op?: "increment"; put?: null; get?: null; "delete"?: null; compareAndSet?: null; batch?: null; scan?: null; call?: null; txn?: null; renew?: null; remove?: null; increment: Uint8Array; readSnapshot?: null; deleteRange?: null }|{ op?: "readSnapshot"; put?: null; get?: null; "delete"?: null; compareAndSet?: null; batch?: null; scan?: null; call?: null; txn?: null; renew?: null; remove?: null; increment?: null; readSnapshot: Uint8Array; deleteRange?: null }|{ op?: "deleteRange"; put?: null; get?: null; "delete"?: null; compareAndSet?: null; batch?: null; scan?: null; call?: null; txn?: null; renew?: null; remove?: null; increment?: null; readSnapshot?: null; deleteRange: Uint8Array })
            );
        }

        /**
         * Properties of a RawTxnReply.
         * @deprecated Use basekv.v1.RawTxnReply.$Properties instead.
         */
        interface IRawTxnReply extends basekv.v1.RawTxnReply.$Properties {
        }

        /** Represents a RawTxnReply. */
        class RawTxnReply {

            /**
             * Constructs a new RawTxnReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.RawTxnReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RawTxnReply succeeded. */
            succeeded: boolean;

            /** RawTxnReply gets. */
            gets: Uint8Array[];

            /**
             * Encodes the specified RawTxnReply message. Does not implicitly {@link basekv.v1.RawTxnReply.verify|verify} messages.
             * @param message RawTxnReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.RawTxnReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RawTxnReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.RawTxnReply & basekv.v1.RawTxnReply.$Shape} RawTxnReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.RawTxnReply & basekv.v1.RawTxnReply.$Shape;
        }

        namespace RawTxnReply {

            /** Properties of a RawTxnReply. */
            interface $Properties {

                /** RawTxnReply succeeded */
                succeeded?: (boolean|null);

                /** RawTxnReply gets */
                gets?: (Uint8Array[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RawTxnReply. */
            type $Shape = basekv.v1.RawTxnReply.$Properties;
        }

        /**
         * Properties of a PublishId.
         * @deprecated Use basekv.v1.PublishId.$Properties instead.
         */
        interface IPublishId extends basekv.v1.PublishId.$Properties {
        }

        /** Represents a PublishId. */
        class PublishId {

            /**
             * Constructs a new PublishId.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.PublishId.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** PublishId publisher. */
            publisher: string;

            /** PublishId token. */
            token: number;

            /** PublishId floor. */
            floor: number;

            /**
             * Encodes the specified PublishId message. Does not implicitly {@link basekv.v1.PublishId.verify|verify} messages.
             * @param message PublishId message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.PublishId.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PublishId message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.PublishId & basekv.v1.PublishId.$Shape} PublishId
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.PublishId & basekv.v1.PublishId.$Shape;
        }

        namespace PublishId {

            /** Properties of a PublishId. */
            interface $Properties {

                /** PublishId publisher */
                publisher?: (string|null);

                /** PublishId token */
                token?: (number|null);

                /** PublishId floor */
                floor?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a PublishId. */
            type $Shape = basekv.v1.PublishId.$Properties;
        }

        /**
         * Properties of an InsertOnceRequest.
         * @deprecated Use basekv.v1.InsertOnceRequest.$Properties instead.
         */
        interface IInsertOnceRequest extends basekv.v1.InsertOnceRequest.$Properties {
        }

        /** Represents an InsertOnceRequest. */
        class InsertOnceRequest {

            /**
             * Constructs a new InsertOnceRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.InsertOnceRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** InsertOnceRequest insert. */
            insert: Uint8Array;

            /** InsertOnceRequest ids. */
            ids: basekv.v1.PublishId.$Properties[];

            /**
             * Encodes the specified InsertOnceRequest message. Does not implicitly {@link basekv.v1.InsertOnceRequest.verify|verify} messages.
             * @param message InsertOnceRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.InsertOnceRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an InsertOnceRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.InsertOnceRequest & basekv.v1.InsertOnceRequest.$Shape} InsertOnceRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.InsertOnceRequest & basekv.v1.InsertOnceRequest.$Shape;
        }

        namespace InsertOnceRequest {

            /** Properties of an InsertOnceRequest. */
            interface $Properties {

                /** InsertOnceRequest insert */
                insert?: (Uint8Array|null);

                /** InsertOnceRequest ids */
                ids?: (basekv.v1.PublishId.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an InsertOnceRequest. */
            type $Shape = basekv.v1.InsertOnceRequest.$Properties;
        }

        /**
         * Properties of a SeenTokens.
         * @deprecated Use basekv.v1.SeenTokens.$Properties instead.
         */
        interface ISeenTokens extends basekv.v1.SeenTokens.$Properties {
        }

        /** Represents a SeenTokens. */
        class SeenTokens {

            /**
             * Constructs a new SeenTokens.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SeenTokens.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SeenTokens publisher. */
            publisher: string;

            /** SeenTokens floor. */
            floor: number;

            /** SeenTokens tokens. */
            tokens: number[];

            /**
             * Encodes the specified SeenTokens message. Does not implicitly {@link basekv.v1.SeenTokens.verify|verify} messages.
             * @param message SeenTokens message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SeenTokens.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SeenTokens message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SeenTokens & basekv.v1.SeenTokens.$Shape} SeenTokens
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SeenTokens & basekv.v1.SeenTokens.$Shape;
        }

        namespace SeenTokens {

            /** Properties of a SeenTokens. */
            interface $Properties {

                /** SeenTokens publisher */
                publisher?: (string|null);

                /** SeenTokens floor */
                floor?: (number|null);

                /** SeenTokens tokens */
                tokens?: (number[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SeenTokens. */
            type $Shape = basekv.v1.SeenTokens.$Properties;
        }

        /**
         * Properties of a StoredSeenTokens.
         * @deprecated Use basekv.v1.StoredSeenTokens.$Properties instead.
         */
        interface IStoredSeenTokens extends basekv.v1.StoredSeenTokens.$Properties {
        }

        /** Represents a StoredSeenTokens. */
        class StoredSeenTokens {

            /**
             * Constructs a new StoredSeenTokens.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.StoredSeenTokens.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** StoredSeenTokens publishers. */
            publishers: basekv.v1.SeenTokens.$Properties[];

            /**
             * Encodes the specified StoredSeenTokens message. Does not implicitly {@link basekv.v1.StoredSeenTokens.verify|verify} messages.
             * @param message StoredSeenTokens message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.StoredSeenTokens.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StoredSeenTokens message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.StoredSeenTokens & basekv.v1.StoredSeenTokens.$Shape} StoredSeenTokens
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.StoredSeenTokens & basekv.v1.StoredSeenTokens.$Shape;
        }

        namespace StoredSeenTokens {

            /** Properties of a StoredSeenTokens. */
            interface $Properties {

                /** StoredSeenTokens publishers */
                publishers?: (basekv.v1.SeenTokens.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a StoredSeenTokens. */
            type $Shape = basekv.v1.StoredSeenTokens.$Properties;
        }

        /**
         * Properties of a DeliverRequest.
         * @deprecated Use basekv.v1.DeliverRequest.$Properties instead.
         */
        interface IDeliverRequest extends basekv.v1.DeliverRequest.$Properties {
        }

        /** Represents a DeliverRequest. */
        class DeliverRequest {

            /**
             * Constructs a new DeliverRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.DeliverRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DeliverRequest tenant. */
            tenant: string;

            /** DeliverRequest client. */
            client: string;

            /** DeliverRequest version. */
            version?: (basekv.v1.SessionVersion.$Properties|null);

            /** DeliverRequest remove. */
            remove: number[];

            /** DeliverRequest release. */
            release: number[];

            /** DeliverRequest releasePacket. */
            releasePacket: Uint8Array;

            /** DeliverRequest from. */
            from: number;

            /** DeliverRequest limit. */
            limit: number;

            /** DeliverRequest nowMs. */
            nowMs: number;

            /** DeliverRequest knownEnd. */
            knownEnd: number;

            /** DeliverRequest callerMs. */
            callerMs: number;

            /**
             * Encodes the specified DeliverRequest message. Does not implicitly {@link basekv.v1.DeliverRequest.verify|verify} messages.
             * @param message DeliverRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.DeliverRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DeliverRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.DeliverRequest & basekv.v1.DeliverRequest.$Shape} DeliverRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.DeliverRequest & basekv.v1.DeliverRequest.$Shape;
        }

        namespace DeliverRequest {

            /** Properties of a DeliverRequest. */
            interface $Properties {

                /** DeliverRequest tenant */
                tenant?: (string|null);

                /** DeliverRequest client */
                client?: (string|null);

                /** DeliverRequest version */
                version?: (basekv.v1.SessionVersion.$Properties|null);

                /** DeliverRequest remove */
                remove?: (number[]|null);

                /** DeliverRequest release */
                release?: (number[]|null);

                /** DeliverRequest releasePacket */
                releasePacket?: (Uint8Array|null);

                /** DeliverRequest from */
                from?: (number|null);

                /** DeliverRequest limit */
                limit?: (number|null);

                /** DeliverRequest nowMs */
                nowMs?: (number|null);

                /** DeliverRequest knownEnd */
                knownEnd?: (number|null);

                /** DeliverRequest callerMs */
                callerMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DeliverRequest. */
            type $Shape = basekv.v1.DeliverRequest.$Properties;
        }

        /**
         * Properties of a Delivery.
         * @deprecated Use basekv.v1.Delivery.$Properties instead.
         */
        interface IDelivery extends basekv.v1.Delivery.$Properties {
        }

        /** Represents a Delivery. */
        class Delivery {

            /**
             * Constructs a new Delivery.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.Delivery.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Delivery sequence. */
            sequence: number;

            /** Delivery messageId. */
            messageId: number;

            /** Delivery packet. */
            packet: Uint8Array;

            /** Delivery dup. */
            dup: boolean;

            /**
             * Encodes the specified Delivery message. Does not implicitly {@link basekv.v1.Delivery.verify|verify} messages.
             * @param message Delivery message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.Delivery.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Delivery message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.Delivery & basekv.v1.Delivery.$Shape} Delivery
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.Delivery & basekv.v1.Delivery.$Shape;
        }

        namespace Delivery {

            /** Properties of a Delivery. */
            interface $Properties {

                /** Delivery sequence */
                sequence?: (number|null);

                /** Delivery messageId */
                messageId?: (number|null);

                /** Delivery packet */
                packet?: (Uint8Array|null);

                /** Delivery dup */
                dup?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Delivery. */
            type $Shape = basekv.v1.Delivery.$Properties;
        }

        /**
         * Properties of a DeliverReply.
         * @deprecated Use basekv.v1.DeliverReply.$Properties instead.
         */
        interface IDeliverReply extends basekv.v1.DeliverReply.$Properties {
        }

        /** Represents a DeliverReply. */
        class DeliverReply {

            /**
             * Constructs a new DeliverReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.DeliverReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DeliverReply result. */
            result: basekv.v1.InboxResult;

            /** DeliverReply deliveries. */
            deliveries: basekv.v1.Delivery.$Properties[];

            /** DeliverReply next. */
            next: number;

            /** DeliverReply isEnd. */
            isEnd: boolean;

            /**
             * Encodes the specified DeliverReply message. Does not implicitly {@link basekv.v1.DeliverReply.verify|verify} messages.
             * @param message DeliverReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.DeliverReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DeliverReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.DeliverReply & basekv.v1.DeliverReply.$Shape} DeliverReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.DeliverReply & basekv.v1.DeliverReply.$Shape;
        }

        namespace DeliverReply {

            /** Properties of a DeliverReply. */
            interface $Properties {

                /** DeliverReply result */
                result?: (basekv.v1.InboxResult|null);

                /** DeliverReply deliveries */
                deliveries?: (basekv.v1.Delivery.$Properties[]|null);

                /** DeliverReply next */
                next?: (number|null);

                /** DeliverReply isEnd */
                isEnd?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DeliverReply. */
            type $Shape = basekv.v1.DeliverReply.$Properties;
        }

        /**
         * Properties of a Receipt.
         * @deprecated Use basekv.v1.Receipt.$Properties instead.
         */
        interface IReceipt extends basekv.v1.Receipt.$Properties {
        }

        /** Represents a Receipt. */
        class Receipt {

            /**
             * Constructs a new Receipt.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.Receipt.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Receipt messageId. */
            messageId: number;

            /** Receipt fingerprint. */
            fingerprint: number;

            /** Receipt token. */
            token: number;

            /** Receipt published. */
            published: boolean;

            /**
             * Encodes the specified Receipt message. Does not implicitly {@link basekv.v1.Receipt.verify|verify} messages.
             * @param message Receipt message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.Receipt.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Receipt message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.Receipt & basekv.v1.Receipt.$Shape} Receipt
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.Receipt & basekv.v1.Receipt.$Shape;
        }

        namespace Receipt {

            /** Properties of a Receipt. */
            interface $Properties {

                /** Receipt messageId */
                messageId?: (number|null);

                /** Receipt fingerprint */
                fingerprint?: (number|null);

                /** Receipt token */
                token?: (number|null);

                /** Receipt published */
                published?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Receipt. */
            type $Shape = basekv.v1.Receipt.$Properties;
        }

        /**
         * Properties of a StoredReceipts.
         * @deprecated Use basekv.v1.StoredReceipts.$Properties instead.
         */
        interface IStoredReceipts extends basekv.v1.StoredReceipts.$Properties {
        }

        /** Represents a StoredReceipts. */
        class StoredReceipts {

            /**
             * Constructs a new StoredReceipts.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.StoredReceipts.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** StoredReceipts receipts. */
            receipts: basekv.v1.Receipt.$Properties[];

            /** StoredReceipts lastToken. */
            lastToken: number;

            /**
             * Encodes the specified StoredReceipts message. Does not implicitly {@link basekv.v1.StoredReceipts.verify|verify} messages.
             * @param message StoredReceipts message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.StoredReceipts.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StoredReceipts message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.StoredReceipts & basekv.v1.StoredReceipts.$Shape} StoredReceipts
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.StoredReceipts & basekv.v1.StoredReceipts.$Shape;
        }

        namespace StoredReceipts {

            /** Properties of a StoredReceipts. */
            interface $Properties {

                /** StoredReceipts receipts */
                receipts?: (basekv.v1.Receipt.$Properties[]|null);

                /** StoredReceipts lastToken */
                lastToken?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a StoredReceipts. */
            type $Shape = basekv.v1.StoredReceipts.$Properties;
        }

        /**
         * Properties of a ReceiveRequest.
         * @deprecated Use basekv.v1.ReceiveRequest.$Properties instead.
         */
        interface IReceiveRequest extends basekv.v1.ReceiveRequest.$Properties {
        }

        /** Represents a ReceiveRequest. */
        class ReceiveRequest {

            /**
             * Constructs a new ReceiveRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ReceiveRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ReceiveRequest tenant. */
            tenant: string;

            /** ReceiveRequest client. */
            client: string;

            /** ReceiveRequest version. */
            version?: (basekv.v1.SessionVersion.$Properties|null);

            /** ReceiveRequest release. */
            release: number[];

            /** ReceiveRequest published. */
            published: number[];

            /** ReceiveRequest accept. */
            accept: basekv.v1.Receipt.$Properties[];

            /** ReceiveRequest nowMs. */
            nowMs: number;

            /** ReceiveRequest callerMs. */
            callerMs: number;

            /** ReceiveRequest defaults. */
            defaults?: (basekv.v1.InboxDefaults.$Properties|null);

            /**
             * Encodes the specified ReceiveRequest message. Does not implicitly {@link basekv.v1.ReceiveRequest.verify|verify} messages.
             * @param message ReceiveRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ReceiveRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReceiveRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ReceiveRequest & basekv.v1.ReceiveRequest.$Shape} ReceiveRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ReceiveRequest & basekv.v1.ReceiveRequest.$Shape;
        }

        namespace ReceiveRequest {

            /** Properties of a ReceiveRequest. */
            interface $Properties {

                /** ReceiveRequest tenant */
                tenant?: (string|null);

                /** ReceiveRequest client */
                client?: (string|null);

                /** ReceiveRequest version */
                version?: (basekv.v1.SessionVersion.$Properties|null);

                /** ReceiveRequest release */
                release?: (number[]|null);

                /** ReceiveRequest published */
                published?: (number[]|null);

                /** ReceiveRequest accept */
                accept?: (basekv.v1.Receipt.$Properties[]|null);

                /** ReceiveRequest nowMs */
                nowMs?: (number|null);

                /** ReceiveRequest callerMs */
                callerMs?: (number|null);

                /** ReceiveRequest defaults */
                defaults?: (basekv.v1.InboxDefaults.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ReceiveRequest. */
            type $Shape = basekv.v1.ReceiveRequest.$Properties;
        }

        /**
         * Properties of a ReceiveReply.
         * @deprecated Use basekv.v1.ReceiveReply.$Properties instead.
         */
        interface IReceiveReply extends basekv.v1.ReceiveReply.$Properties {
        }

        /** Represents a ReceiveReply. */
        class ReceiveReply {

            /**
             * Constructs a new ReceiveReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ReceiveReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ReceiveReply result. */
            result: basekv.v1.InboxResult;

            /** ReceiveReply receipts. */
            receipts: basekv.v1.Receipt.$Properties[];

            /** ReceiveReply floor. */
            floor: number;

            /**
             * Encodes the specified ReceiveReply message. Does not implicitly {@link basekv.v1.ReceiveReply.verify|verify} messages.
             * @param message ReceiveReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ReceiveReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReceiveReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ReceiveReply & basekv.v1.ReceiveReply.$Shape} ReceiveReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ReceiveReply & basekv.v1.ReceiveReply.$Shape;
        }

        namespace ReceiveReply {

            /** Properties of a ReceiveReply. */
            interface $Properties {

                /** ReceiveReply result */
                result?: (basekv.v1.InboxResult|null);

                /** ReceiveReply receipts */
                receipts?: (basekv.v1.Receipt.$Properties[]|null);

                /** ReceiveReply floor */
                floor?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ReceiveReply. */
            type $Shape = basekv.v1.ReceiveReply.$Properties;
        }

        /**
         * Properties of a RetainedMessage.
         * @deprecated Use basekv.v1.RetainedMessage.$Properties instead.
         */
        interface IRetainedMessage extends basekv.v1.RetainedMessage.$Properties {
        }

        /** Represents a RetainedMessage. */
        class RetainedMessage {

            /**
             * Constructs a new RetainedMessage.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.RetainedMessage.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RetainedMessage topic. */
            topic: string;

            /** RetainedMessage packet. */
            packet: Uint8Array;

            /** RetainedMessage expiresMs. */
            expiresMs: number;

            /** RetainedMessage version. */
            version: number;

            /**
             * Encodes the specified RetainedMessage message. Does not implicitly {@link basekv.v1.RetainedMessage.verify|verify} messages.
             * @param message RetainedMessage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.RetainedMessage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RetainedMessage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.RetainedMessage & basekv.v1.RetainedMessage.$Shape} RetainedMessage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.RetainedMessage & basekv.v1.RetainedMessage.$Shape;
        }

        namespace RetainedMessage {

            /** Properties of a RetainedMessage. */
            interface $Properties {

                /** RetainedMessage topic */
                topic?: (string|null);

                /** RetainedMessage packet */
                packet?: (Uint8Array|null);

                /** RetainedMessage expiresMs */
                expiresMs?: (number|null);

                /** RetainedMessage version */
                version?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RetainedMessage. */
            type $Shape = basekv.v1.RetainedMessage.$Properties;
        }

        /**
         * Properties of a RetainRequest.
         * @deprecated Use basekv.v1.RetainRequest.$Properties instead.
         */
        interface IRetainRequest extends basekv.v1.RetainRequest.$Properties {
        }

        /** Represents a RetainRequest. */
        class RetainRequest {

            /**
             * Constructs a new RetainRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.RetainRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RetainRequest tenant. */
            tenant: string;

            /** RetainRequest messages. */
            messages: basekv.v1.RetainedMessage.$Properties[];

            /** RetainRequest nowMs. */
            nowMs: number;

            /**
             * Encodes the specified RetainRequest message. Does not implicitly {@link basekv.v1.RetainRequest.verify|verify} messages.
             * @param message RetainRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.RetainRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RetainRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.RetainRequest & basekv.v1.RetainRequest.$Shape} RetainRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.RetainRequest & basekv.v1.RetainRequest.$Shape;
        }

        namespace RetainRequest {

            /** Properties of a RetainRequest. */
            interface $Properties {

                /** RetainRequest tenant */
                tenant?: (string|null);

                /** RetainRequest messages */
                messages?: (basekv.v1.RetainedMessage.$Properties[]|null);

                /** RetainRequest nowMs */
                nowMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RetainRequest. */
            type $Shape = basekv.v1.RetainRequest.$Properties;
        }

        /** RetainResult enum. */
        enum RetainResult {

            /** RETAIN_DONE value */
            RETAIN_DONE = 0,

            /** RETAIN_ELSEWHERE value */
            RETAIN_ELSEWHERE = 1
        }

        /**
         * Properties of a RetainReply.
         * @deprecated Use basekv.v1.RetainReply.$Properties instead.
         */
        interface IRetainReply extends basekv.v1.RetainReply.$Properties {
        }

        /** Represents a RetainReply. */
        class RetainReply {

            /**
             * Constructs a new RetainReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.RetainReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RetainReply results. */
            results: basekv.v1.RetainResult[];

            /**
             * Encodes the specified RetainReply message. Does not implicitly {@link basekv.v1.RetainReply.verify|verify} messages.
             * @param message RetainReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.RetainReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RetainReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.RetainReply & basekv.v1.RetainReply.$Shape} RetainReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.RetainReply & basekv.v1.RetainReply.$Shape;
        }

        namespace RetainReply {

            /** Properties of a RetainReply. */
            interface $Properties {

                /** RetainReply results */
                results?: (basekv.v1.RetainResult[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RetainReply. */
            type $Shape = basekv.v1.RetainReply.$Properties;
        }

        /**
         * Properties of a MatchRetainedRequest.
         * @deprecated Use basekv.v1.MatchRetainedRequest.$Properties instead.
         */
        interface IMatchRetainedRequest extends basekv.v1.MatchRetainedRequest.$Properties {
        }

        /** Represents a MatchRetainedRequest. */
        class MatchRetainedRequest {

            /**
             * Constructs a new MatchRetainedRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.MatchRetainedRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MatchRetainedRequest tenant. */
            tenant: string;

            /** MatchRetainedRequest filter. */
            filter: string;

            /** MatchRetainedRequest limit. */
            limit: number;

            /** MatchRetainedRequest from. */
            from: Uint8Array;

            /** MatchRetainedRequest nowMs. */
            nowMs: number;

            /** MatchRetainedRequest consistency. */
            consistency: basekv.v1.Consistency;

            /**
             * Encodes the specified MatchRetainedRequest message. Does not implicitly {@link basekv.v1.MatchRetainedRequest.verify|verify} messages.
             * @param message MatchRetainedRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.MatchRetainedRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MatchRetainedRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.MatchRetainedRequest & basekv.v1.MatchRetainedRequest.$Shape} MatchRetainedRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.MatchRetainedRequest & basekv.v1.MatchRetainedRequest.$Shape;
        }

        namespace MatchRetainedRequest {

            /** Properties of a MatchRetainedRequest. */
            interface $Properties {

                /** MatchRetainedRequest tenant */
                tenant?: (string|null);

                /** MatchRetainedRequest filter */
                filter?: (string|null);

                /** MatchRetainedRequest limit */
                limit?: (number|null);

                /** MatchRetainedRequest from */
                from?: (Uint8Array|null);

                /** MatchRetainedRequest nowMs */
                nowMs?: (number|null);

                /** MatchRetainedRequest consistency */
                consistency?: (basekv.v1.Consistency|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MatchRetainedRequest. */
            type $Shape = basekv.v1.MatchRetainedRequest.$Properties;
        }

        /**
         * Properties of a MatchRetainedReply.
         * @deprecated Use basekv.v1.MatchRetainedReply.$Properties instead.
         */
        interface IMatchRetainedReply extends basekv.v1.MatchRetainedReply.$Properties {
        }

        /** Represents a MatchRetainedReply. */
        class MatchRetainedReply {

            /**
             * Constructs a new MatchRetainedReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.MatchRetainedReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MatchRetainedReply messages. */
            messages: basekv.v1.RetainedMessage.$Properties[];

            /** MatchRetainedReply next. */
            next: Uint8Array;

            /** MatchRetainedReply nowMs. */
            nowMs: number;

            /**
             * Encodes the specified MatchRetainedReply message. Does not implicitly {@link basekv.v1.MatchRetainedReply.verify|verify} messages.
             * @param message MatchRetainedReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.MatchRetainedReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MatchRetainedReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.MatchRetainedReply & basekv.v1.MatchRetainedReply.$Shape} MatchRetainedReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.MatchRetainedReply & basekv.v1.MatchRetainedReply.$Shape;
        }

        namespace MatchRetainedReply {

            /** Properties of a MatchRetainedReply. */
            interface $Properties {

                /** MatchRetainedReply messages */
                messages?: (basekv.v1.RetainedMessage.$Properties[]|null);

                /** MatchRetainedReply next */
                next?: (Uint8Array|null);

                /** MatchRetainedReply nowMs */
                nowMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MatchRetainedReply. */
            type $Shape = basekv.v1.MatchRetainedReply.$Properties;
        }

        /**
         * Properties of a RetainTicket.
         * @deprecated Use basekv.v1.RetainTicket.$Properties instead.
         */
        interface IRetainTicket extends basekv.v1.RetainTicket.$Properties {
        }

        /** Represents a RetainTicket. */
        class RetainTicket {

            /**
             * Constructs a new RetainTicket.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.RetainTicket.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RetainTicket writer. */
            writer: string;

            /** RetainTicket number. */
            number: number;

            /**
             * Encodes the specified RetainTicket message. Does not implicitly {@link basekv.v1.RetainTicket.verify|verify} messages.
             * @param message RetainTicket message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.RetainTicket.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RetainTicket message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.RetainTicket & basekv.v1.RetainTicket.$Shape} RetainTicket
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.RetainTicket & basekv.v1.RetainTicket.$Shape;
        }

        namespace RetainTicket {

            /** Properties of a RetainTicket. */
            interface $Properties {

                /** RetainTicket writer */
                writer?: (string|null);

                /** RetainTicket number */
                number?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RetainTicket. */
            type $Shape = basekv.v1.RetainTicket.$Properties;
        }

        /**
         * Properties of a ReplaceRetainedRequest.
         * @deprecated Use basekv.v1.ReplaceRetainedRequest.$Properties instead.
         */
        interface IReplaceRetainedRequest extends basekv.v1.ReplaceRetainedRequest.$Properties {
        }

        /** Represents a ReplaceRetainedRequest. */
        class ReplaceRetainedRequest {

            /**
             * Constructs a new ReplaceRetainedRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ReplaceRetainedRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ReplaceRetainedRequest tenant. */
            tenant: string;

            /** ReplaceRetainedRequest message. */
            message?: (basekv.v1.RetainedMessage.$Properties|null);

            /** ReplaceRetainedRequest ticket. */
            ticket?: (basekv.v1.RetainTicket.$Properties|null);

            /** ReplaceRetainedRequest nowMs. */
            nowMs: number;

            /**
             * Encodes the specified ReplaceRetainedRequest message. Does not implicitly {@link basekv.v1.ReplaceRetainedRequest.verify|verify} messages.
             * @param message ReplaceRetainedRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ReplaceRetainedRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReplaceRetainedRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ReplaceRetainedRequest & basekv.v1.ReplaceRetainedRequest.$Shape} ReplaceRetainedRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ReplaceRetainedRequest & basekv.v1.ReplaceRetainedRequest.$Shape;
        }

        namespace ReplaceRetainedRequest {

            /** Properties of a ReplaceRetainedRequest. */
            interface $Properties {

                /** ReplaceRetainedRequest tenant */
                tenant?: (string|null);

                /** ReplaceRetainedRequest message */
                message?: (basekv.v1.RetainedMessage.$Properties|null);

                /** ReplaceRetainedRequest ticket */
                ticket?: (basekv.v1.RetainTicket.$Properties|null);

                /** ReplaceRetainedRequest nowMs */
                nowMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ReplaceRetainedRequest. */
            type $Shape = basekv.v1.ReplaceRetainedRequest.$Properties;
        }

        /**
         * Properties of a ReplaceRetainedReply.
         * @deprecated Use basekv.v1.ReplaceRetainedReply.$Properties instead.
         */
        interface IReplaceRetainedReply extends basekv.v1.ReplaceRetainedReply.$Properties {
        }

        /** Represents a ReplaceRetainedReply. */
        class ReplaceRetainedReply {

            /**
             * Constructs a new ReplaceRetainedReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ReplaceRetainedReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ReplaceRetainedReply version. */
            version: number;

            /** ReplaceRetainedReply previous. */
            previous?: (basekv.v1.RetainTicket.$Properties|null);

            /**
             * Encodes the specified ReplaceRetainedReply message. Does not implicitly {@link basekv.v1.ReplaceRetainedReply.verify|verify} messages.
             * @param message ReplaceRetainedReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ReplaceRetainedReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReplaceRetainedReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ReplaceRetainedReply & basekv.v1.ReplaceRetainedReply.$Shape} ReplaceRetainedReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ReplaceRetainedReply & basekv.v1.ReplaceRetainedReply.$Shape;
        }

        namespace ReplaceRetainedReply {

            /** Properties of a ReplaceRetainedReply. */
            interface $Properties {

                /** ReplaceRetainedReply version */
                version?: (number|null);

                /** ReplaceRetainedReply previous */
                previous?: (basekv.v1.RetainTicket.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ReplaceRetainedReply. */
            type $Shape = basekv.v1.ReplaceRetainedReply.$Properties;
        }

        /**
         * Properties of a StoredRetained.
         * @deprecated Use basekv.v1.StoredRetained.$Properties instead.
         */
        interface IStoredRetained extends basekv.v1.StoredRetained.$Properties {
        }

        /** Represents a StoredRetained. */
        class StoredRetained {

            /**
             * Constructs a new StoredRetained.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.StoredRetained.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** StoredRetained packet. */
            packet: Uint8Array;

            /** StoredRetained expiresMs. */
            expiresMs: number;

            /** StoredRetained version. */
            version: number;

            /** StoredRetained ticket. */
            ticket?: (basekv.v1.RetainTicket.$Properties|null);

            /**
             * Encodes the specified StoredRetained message. Does not implicitly {@link basekv.v1.StoredRetained.verify|verify} messages.
             * @param message StoredRetained message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.StoredRetained.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StoredRetained message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.StoredRetained & basekv.v1.StoredRetained.$Shape} StoredRetained
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.StoredRetained & basekv.v1.StoredRetained.$Shape;
        }

        namespace StoredRetained {

            /** Properties of a StoredRetained. */
            interface $Properties {

                /** StoredRetained packet */
                packet?: (Uint8Array|null);

                /** StoredRetained expiresMs */
                expiresMs?: (number|null);

                /** StoredRetained version */
                version?: (number|null);

                /** StoredRetained ticket */
                ticket?: (basekv.v1.RetainTicket.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a StoredRetained. */
            type $Shape = basekv.v1.StoredRetained.$Properties;
        }

        /**
         * Properties of an ExpireRetainedRequest.
         * @deprecated Use basekv.v1.ExpireRetainedRequest.$Properties instead.
         */
        interface IExpireRetainedRequest extends basekv.v1.ExpireRetainedRequest.$Properties {
        }

        /** Represents an ExpireRetainedRequest. */
        class ExpireRetainedRequest {

            /**
             * Constructs a new ExpireRetainedRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ExpireRetainedRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ExpireRetainedRequest keys. */
            keys: Uint8Array[];

            /** ExpireRetainedRequest nowMs. */
            nowMs: number;

            /**
             * Encodes the specified ExpireRetainedRequest message. Does not implicitly {@link basekv.v1.ExpireRetainedRequest.verify|verify} messages.
             * @param message ExpireRetainedRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ExpireRetainedRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ExpireRetainedRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ExpireRetainedRequest & basekv.v1.ExpireRetainedRequest.$Shape} ExpireRetainedRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ExpireRetainedRequest & basekv.v1.ExpireRetainedRequest.$Shape;
        }

        namespace ExpireRetainedRequest {

            /** Properties of an ExpireRetainedRequest. */
            interface $Properties {

                /** ExpireRetainedRequest keys */
                keys?: (Uint8Array[]|null);

                /** ExpireRetainedRequest nowMs */
                nowMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an ExpireRetainedRequest. */
            type $Shape = basekv.v1.ExpireRetainedRequest.$Properties;
        }

        /**
         * Properties of a BootstrapRequest.
         * @deprecated Use basekv.v1.BootstrapRequest.$Properties instead.
         */
        interface IBootstrapRequest extends basekv.v1.BootstrapRequest.$Properties {
        }

        /** Represents a BootstrapRequest. */
        class BootstrapRequest {

            /**
             * Constructs a new BootstrapRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.BootstrapRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BootstrapRequest rangeId. */
            rangeId: string;

            /**
             * Encodes the specified BootstrapRequest message. Does not implicitly {@link basekv.v1.BootstrapRequest.verify|verify} messages.
             * @param message BootstrapRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.BootstrapRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BootstrapRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.BootstrapRequest & basekv.v1.BootstrapRequest.$Shape} BootstrapRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.BootstrapRequest & basekv.v1.BootstrapRequest.$Shape;
        }

        namespace BootstrapRequest {

            /** Properties of a BootstrapRequest. */
            interface $Properties {

                /** BootstrapRequest rangeId */
                rangeId?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BootstrapRequest. */
            type $Shape = basekv.v1.BootstrapRequest.$Properties;
        }

        /**
         * Properties of a BootstrapReply.
         * @deprecated Use basekv.v1.BootstrapReply.$Properties instead.
         */
        interface IBootstrapReply extends basekv.v1.BootstrapReply.$Properties {
        }

        /** Represents a BootstrapReply. */
        class BootstrapReply {

            /**
             * Constructs a new BootstrapReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.BootstrapReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BootstrapReply held. */
            held: boolean;

            /** BootstrapReply rangeId. */
            rangeId: string;

            /** BootstrapReply confirmed. */
            confirmed: boolean;

            /**
             * Encodes the specified BootstrapReply message. Does not implicitly {@link basekv.v1.BootstrapReply.verify|verify} messages.
             * @param message BootstrapReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.BootstrapReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BootstrapReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.BootstrapReply & basekv.v1.BootstrapReply.$Shape} BootstrapReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.BootstrapReply & basekv.v1.BootstrapReply.$Shape;
        }

        namespace BootstrapReply {

            /** Properties of a BootstrapReply. */
            interface $Properties {

                /** BootstrapReply held */
                held?: (boolean|null);

                /** BootstrapReply rangeId */
                rangeId?: (string|null);

                /** BootstrapReply confirmed */
                confirmed?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BootstrapReply. */
            type $Shape = basekv.v1.BootstrapReply.$Properties;
        }

        /**
         * Properties of a DescribeRequest.
         * @deprecated Use basekv.v1.DescribeRequest.$Properties instead.
         */
        interface IDescribeRequest extends basekv.v1.DescribeRequest.$Properties {
        }

        /** Represents a DescribeRequest. */
        class DescribeRequest {

            /**
             * Constructs a new DescribeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.DescribeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DescribeRequest keys. */
            keys: Uint8Array[];

            /** DescribeRequest rangeIds. */
            rangeIds: string[];

            /** DescribeRequest after. */
            after: Uint8Array;

            /** DescribeRequest limit. */
            limit: number;

            /** DescribeRequest routes. */
            routes: boolean;

            /** DescribeRequest probeMs. */
            probeMs: number;

            /**
             * Encodes the specified DescribeRequest message. Does not implicitly {@link basekv.v1.DescribeRequest.verify|verify} messages.
             * @param message DescribeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.DescribeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DescribeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.DescribeRequest & basekv.v1.DescribeRequest.$Shape} DescribeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.DescribeRequest & basekv.v1.DescribeRequest.$Shape;
        }

        namespace DescribeRequest {

            /** Properties of a DescribeRequest. */
            interface $Properties {

                /** DescribeRequest keys */
                keys?: (Uint8Array[]|null);

                /** DescribeRequest rangeIds */
                rangeIds?: (string[]|null);

                /** DescribeRequest after */
                after?: (Uint8Array|null);

                /** DescribeRequest limit */
                limit?: (number|null);

                /** DescribeRequest routes */
                routes?: (boolean|null);

                /** DescribeRequest probeMs */
                probeMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DescribeRequest. */
            type $Shape = basekv.v1.DescribeRequest.$Properties;
        }

        /**
         * Properties of a DescribeReply.
         * @deprecated Use basekv.v1.DescribeReply.$Properties instead.
         */
        interface IDescribeReply extends basekv.v1.DescribeReply.$Properties {
        }

        /** Represents a DescribeReply. */
        class DescribeReply {

            /**
             * Constructs a new DescribeReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.DescribeReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DescribeReply store. */
            store?: (basekv.v1.StoreDescriptor.$Properties|null);

            /** DescribeReply peers. */
            peers: basekv.v1.KnownPeer.$Properties[];

            /** DescribeReply next. */
            next: Uint8Array;

            /** DescribeReply elsewhere. */
            elsewhere: basekv.v1.RangeDescriptor.$Properties[];

            /** DescribeReply moreElsewhere. */
            moreElsewhere: boolean;

            /**
             * Encodes the specified DescribeReply message. Does not implicitly {@link basekv.v1.DescribeReply.verify|verify} messages.
             * @param message DescribeReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.DescribeReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DescribeReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.DescribeReply & basekv.v1.DescribeReply.$Shape} DescribeReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.DescribeReply & basekv.v1.DescribeReply.$Shape;
        }

        namespace DescribeReply {

            /** Properties of a DescribeReply. */
            interface $Properties {

                /** DescribeReply store */
                store?: (basekv.v1.StoreDescriptor.$Properties|null);

                /** DescribeReply peers */
                peers?: (basekv.v1.KnownPeer.$Properties[]|null);

                /** DescribeReply next */
                next?: (Uint8Array|null);

                /** DescribeReply elsewhere */
                elsewhere?: (basekv.v1.RangeDescriptor.$Properties[]|null);

                /** DescribeReply moreElsewhere */
                moreElsewhere?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DescribeReply. */
            type $Shape = basekv.v1.DescribeReply.$Properties;
        }

        /**
         * Properties of a KnownPeer.
         * @deprecated Use basekv.v1.KnownPeer.$Properties instead.
         */
        interface IKnownPeer extends basekv.v1.KnownPeer.$Properties {
        }

        /** Represents a KnownPeer. */
        class KnownPeer {

            /**
             * Constructs a new KnownPeer.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.KnownPeer.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** KnownPeer storeId. */
            storeId: string;

            /** KnownPeer hostId. */
            hostId: string;

            /** KnownPeer node. */
            node: string;

            /** KnownPeer address. */
            address: string;

            /** KnownPeer connected. */
            connected: boolean;

            /**
             * Encodes the specified KnownPeer message. Does not implicitly {@link basekv.v1.KnownPeer.verify|verify} messages.
             * @param message KnownPeer message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.KnownPeer.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KnownPeer message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.KnownPeer & basekv.v1.KnownPeer.$Shape} KnownPeer
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.KnownPeer & basekv.v1.KnownPeer.$Shape;
        }

        namespace KnownPeer {

            /** Properties of a KnownPeer. */
            interface $Properties {

                /** KnownPeer storeId */
                storeId?: (string|null);

                /** KnownPeer hostId */
                hostId?: (string|null);

                /** KnownPeer node */
                node?: (string|null);

                /** KnownPeer address */
                address?: (string|null);

                /** KnownPeer connected */
                connected?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a KnownPeer. */
            type $Shape = basekv.v1.KnownPeer.$Properties;
        }

        /**
         * Properties of a StoreDescriptor.
         * @deprecated Use basekv.v1.StoreDescriptor.$Properties instead.
         */
        interface IStoreDescriptor extends basekv.v1.StoreDescriptor.$Properties {
        }

        /** Represents a StoreDescriptor. */
        class StoreDescriptor {

            /**
             * Constructs a new StoreDescriptor.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.StoreDescriptor.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** StoreDescriptor id. */
            id: string;

            /** StoreDescriptor hostId. */
            hostId: string;

            /** StoreDescriptor name. */
            name: string;

            /** StoreDescriptor node. */
            node: string;

            /** StoreDescriptor address. */
            address: string;

            /** StoreDescriptor adminAddress. */
            adminAddress: string;

            /** StoreDescriptor pid. */
            pid: number;

            /** StoreDescriptor version. */
            version: string;

            /** StoreDescriptor epoch. */
            epoch: string;

            /** StoreDescriptor epochConfirmed. */
            epochConfirmed: boolean;

            /** StoreDescriptor attributes. */
            attributes: { [k: string]: string };

            /** StoreDescriptor ranges. */
            ranges: basekv.v1.RangeDescriptor.$Properties[];

            /** StoreDescriptor diskFreeBytes. */
            diskFreeBytes: number;

            /** StoreDescriptor lowSpace. */
            lowSpace: boolean;

            /** StoreDescriptor uptimeMs. */
            uptimeMs: number;

            /** StoreDescriptor hlc. */
            hlc: string;

            /** StoreDescriptor statistics. */
            statistics: { [k: string]: number };

            /** StoreDescriptor leaving. */
            leaving: string;

            /** StoreDescriptor level. */
            level: number;

            /** StoreDescriptor supportedLevel. */
            supportedLevel: number;

            /** StoreDescriptor disconnected. */
            disconnected: string[];

            /** StoreDescriptor slowLinks. */
            slowLinks: string[];

            /** StoreDescriptor starting. */
            starting: boolean;

            /**
             * Encodes the specified StoreDescriptor message. Does not implicitly {@link basekv.v1.StoreDescriptor.verify|verify} messages.
             * @param message StoreDescriptor message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.StoreDescriptor.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StoreDescriptor message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.StoreDescriptor & basekv.v1.StoreDescriptor.$Shape} StoreDescriptor
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.StoreDescriptor & basekv.v1.StoreDescriptor.$Shape;
        }

        namespace StoreDescriptor {

            /** Properties of a StoreDescriptor. */
            interface $Properties {

                /** StoreDescriptor id */
                id?: (string|null);

                /** StoreDescriptor hostId */
                hostId?: (string|null);

                /** StoreDescriptor name */
                name?: (string|null);

                /** StoreDescriptor node */
                node?: (string|null);

                /** StoreDescriptor address */
                address?: (string|null);

                /** StoreDescriptor adminAddress */
                adminAddress?: (string|null);

                /** StoreDescriptor pid */
                pid?: (number|null);

                /** StoreDescriptor version */
                version?: (string|null);

                /** StoreDescriptor epoch */
                epoch?: (string|null);

                /** StoreDescriptor epochConfirmed */
                epochConfirmed?: (boolean|null);

                /** StoreDescriptor attributes */
                attributes?: ({ [k: string]: string }|null);

                /** StoreDescriptor ranges */
                ranges?: (basekv.v1.RangeDescriptor.$Properties[]|null);

                /** StoreDescriptor diskFreeBytes */
                diskFreeBytes?: (number|null);

                /** StoreDescriptor lowSpace */
                lowSpace?: (boolean|null);

                /** StoreDescriptor uptimeMs */
                uptimeMs?: (number|null);

                /** StoreDescriptor hlc */
                hlc?: (string|null);

                /** StoreDescriptor statistics */
                statistics?: ({ [k: string]: number }|null);

                /** StoreDescriptor leaving */
                leaving?: (string|null);

                /** StoreDescriptor level */
                level?: (number|null);

                /** StoreDescriptor supportedLevel */
                supportedLevel?: (number|null);

                /** StoreDescriptor disconnected */
                disconnected?: (string[]|null);

                /** StoreDescriptor slowLinks */
                slowLinks?: (string[]|null);

                /** StoreDescriptor starting */
                starting?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a StoreDescriptor. */
            type $Shape = basekv.v1.StoreDescriptor.$Properties;
        }

        /**
         * Properties of a RangeDescriptor.
         * @deprecated Use basekv.v1.RangeDescriptor.$Properties instead.
         */
        interface IRangeDescriptor extends basekv.v1.RangeDescriptor.$Properties {
        }

        /** Represents a RangeDescriptor. */
        class RangeDescriptor {

            /**
             * Constructs a new RangeDescriptor.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.RangeDescriptor.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RangeDescriptor id. */
            id: string;

            /** RangeDescriptor verHigh. */
            verHigh: number;

            /** RangeDescriptor verLow. */
            verLow: number;

            /** RangeDescriptor startKey. */
            startKey?: (Uint8Array|null);

            /** RangeDescriptor endKey. */
            endKey?: (Uint8Array|null);

            /** RangeDescriptor state. */
            state: string;

            /** RangeDescriptor role. */
            role: string;

            /** RangeDescriptor config. */
            config?: (basekv.v1.ClusterConfig.$Properties|null);

            /** RangeDescriptor term. */
            term: number;

            /** RangeDescriptor commitIndex. */
            commitIndex: number;

            /** RangeDescriptor appliedIndex. */
            appliedIndex: number;

            /** RangeDescriptor lastIndex. */
            lastIndex: number;

            /** RangeDescriptor leader. */
            leader: string;

            /** RangeDescriptor sizeBytes. */
            sizeBytes: number;

            /** RangeDescriptor progress. */
            progress: basekv.v1.MemberProgress.$Properties[];

            /** RangeDescriptor snapshotIndex. */
            snapshotIndex: number;

            /** RangeDescriptor flushedIndex. */
            flushedIndex: number;

            /** RangeDescriptor damage. */
            damage: string;

            /** RangeDescriptor requestPosition. */
            requestPosition: number;

            /** RangeDescriptor fact. */
            fact: Uint8Array;

            /** RangeDescriptor hints. */
            hints: basekv.v1.SplitHint.$Properties[];

            /** RangeDescriptor statistics. */
            statistics: { [k: string]: number };

            /** RangeDescriptor hlc. */
            hlc: string;

            /** RangeDescriptor lastTerm. */
            lastTerm: number;

            /** RangeDescriptor replicasDiffer. */
            replicasDiffer: boolean;

            /** RangeDescriptor level. */
            level: number;

            /** RangeDescriptor middleKey. */
            middleKey?: (Uint8Array|null);

            /** RangeDescriptor applyLagMs. */
            applyLagMs?: (number|null);

            /** RangeDescriptor lags. */
            lags: basekv.v1.MemberLag.$Properties[];

            /** RangeDescriptor target. */
            target?: (basekv.v1.ClusterConfig.$Properties|null);

            /** RangeDescriptor stalled. */
            stalled?: (boolean|null);

            /** RangeDescriptor failoverMs. */
            failoverMs?: (number|null);

            /** RangeDescriptor failoverWasIdle. */
            failoverWasIdle?: (boolean|null);

            /**
             * Encodes the specified RangeDescriptor message. Does not implicitly {@link basekv.v1.RangeDescriptor.verify|verify} messages.
             * @param message RangeDescriptor message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.RangeDescriptor.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RangeDescriptor message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.RangeDescriptor & basekv.v1.RangeDescriptor.$Shape} RangeDescriptor
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.RangeDescriptor & basekv.v1.RangeDescriptor.$Shape;
        }

        namespace RangeDescriptor {

            /** Properties of a RangeDescriptor. */
            interface $Properties {

                /** RangeDescriptor id */
                id?: (string|null);

                /** RangeDescriptor verHigh */
                verHigh?: (number|null);

                /** RangeDescriptor verLow */
                verLow?: (number|null);

                /** RangeDescriptor startKey */
                startKey?: (Uint8Array|null);

                /** RangeDescriptor endKey */
                endKey?: (Uint8Array|null);

                /** RangeDescriptor state */
                state?: (string|null);

                /** RangeDescriptor role */
                role?: (string|null);

                /** RangeDescriptor config */
                config?: (basekv.v1.ClusterConfig.$Properties|null);

                /** RangeDescriptor term */
                term?: (number|null);

                /** RangeDescriptor commitIndex */
                commitIndex?: (number|null);

                /** RangeDescriptor appliedIndex */
                appliedIndex?: (number|null);

                /** RangeDescriptor lastIndex */
                lastIndex?: (number|null);

                /** RangeDescriptor leader */
                leader?: (string|null);

                /** RangeDescriptor sizeBytes */
                sizeBytes?: (number|null);

                /** RangeDescriptor progress */
                progress?: (basekv.v1.MemberProgress.$Properties[]|null);

                /** RangeDescriptor snapshotIndex */
                snapshotIndex?: (number|null);

                /** RangeDescriptor flushedIndex */
                flushedIndex?: (number|null);

                /** RangeDescriptor damage */
                damage?: (string|null);

                /** RangeDescriptor requestPosition */
                requestPosition?: (number|null);

                /** RangeDescriptor fact */
                fact?: (Uint8Array|null);

                /** RangeDescriptor hints */
                hints?: (basekv.v1.SplitHint.$Properties[]|null);

                /** RangeDescriptor statistics */
                statistics?: ({ [k: string]: number }|null);

                /** RangeDescriptor hlc */
                hlc?: (string|null);

                /** RangeDescriptor lastTerm */
                lastTerm?: (number|null);

                /** RangeDescriptor replicasDiffer */
                replicasDiffer?: (boolean|null);

                /** RangeDescriptor level */
                level?: (number|null);

                /** RangeDescriptor middleKey */
                middleKey?: (Uint8Array|null);

                /** RangeDescriptor applyLagMs */
                applyLagMs?: (number|null);

                /** RangeDescriptor lags */
                lags?: (basekv.v1.MemberLag.$Properties[]|null);

                /** RangeDescriptor target */
                target?: (basekv.v1.ClusterConfig.$Properties|null);

                /** RangeDescriptor stalled */
                stalled?: (boolean|null);

                /** RangeDescriptor failoverMs */
                failoverMs?: (number|null);

                /** RangeDescriptor failoverWasIdle */
                failoverWasIdle?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RangeDescriptor. */
            type $Shape = basekv.v1.RangeDescriptor.$Properties;
        }

        /**
         * Properties of a MemberLag.
         * @deprecated Use basekv.v1.MemberLag.$Properties instead.
         */
        interface IMemberLag extends basekv.v1.MemberLag.$Properties {
        }

        /** Represents a MemberLag. */
        class MemberLag {

            /**
             * Constructs a new MemberLag.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.MemberLag.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MemberLag store. */
            store: string;

            /** MemberLag ms. */
            ms: number;

            /** MemberLag bytes. */
            bytes: number;

            /**
             * Encodes the specified MemberLag message. Does not implicitly {@link basekv.v1.MemberLag.verify|verify} messages.
             * @param message MemberLag message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.MemberLag.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MemberLag message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.MemberLag & basekv.v1.MemberLag.$Shape} MemberLag
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.MemberLag & basekv.v1.MemberLag.$Shape;
        }

        namespace MemberLag {

            /** Properties of a MemberLag. */
            interface $Properties {

                /** MemberLag store */
                store?: (string|null);

                /** MemberLag ms */
                ms?: (number|null);

                /** MemberLag bytes */
                bytes?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MemberLag. */
            type $Shape = basekv.v1.MemberLag.$Properties;
        }

        /**
         * Properties of a SplitHint.
         * @deprecated Use basekv.v1.SplitHint.$Properties instead.
         */
        interface ISplitHint extends basekv.v1.SplitHint.$Properties {
        }

        /** Represents a SplitHint. */
        class SplitHint {

            /**
             * Constructs a new SplitHint.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SplitHint.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SplitHint type. */
            type: string;

            /** SplitHint load. */
            load: { [k: string]: number };

            /** SplitHint splitKey. */
            splitKey?: (Uint8Array|null);

            /** SplitHint thirdKey. */
            thirdKey?: (Uint8Array|null);

            /**
             * Encodes the specified SplitHint message. Does not implicitly {@link basekv.v1.SplitHint.verify|verify} messages.
             * @param message SplitHint message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SplitHint.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SplitHint message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SplitHint & basekv.v1.SplitHint.$Shape} SplitHint
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SplitHint & basekv.v1.SplitHint.$Shape;
        }

        namespace SplitHint {

            /** Properties of a SplitHint. */
            interface $Properties {

                /** SplitHint type */
                type?: (string|null);

                /** SplitHint load */
                load?: ({ [k: string]: number }|null);

                /** SplitHint splitKey */
                splitKey?: (Uint8Array|null);

                /** SplitHint thirdKey */
                thirdKey?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SplitHint. */
            type $Shape = basekv.v1.SplitHint.$Properties;
        }

        /**
         * Properties of a ClusterConfig.
         * @deprecated Use basekv.v1.ClusterConfig.$Properties instead.
         */
        interface IClusterConfig extends basekv.v1.ClusterConfig.$Properties {
        }

        /** Represents a ClusterConfig. */
        class ClusterConfig {

            /**
             * Constructs a new ClusterConfig.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ClusterConfig.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ClusterConfig voters. */
            voters: string[];

            /** ClusterConfig learners. */
            learners: string[];

            /** ClusterConfig nextVoters. */
            nextVoters: string[];

            /** ClusterConfig nextLearners. */
            nextLearners: string[];

            /**
             * Encodes the specified ClusterConfig message. Does not implicitly {@link basekv.v1.ClusterConfig.verify|verify} messages.
             * @param message ClusterConfig message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ClusterConfig.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClusterConfig message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ClusterConfig & basekv.v1.ClusterConfig.$Shape} ClusterConfig
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ClusterConfig & basekv.v1.ClusterConfig.$Shape;
        }

        namespace ClusterConfig {

            /** Properties of a ClusterConfig. */
            interface $Properties {

                /** ClusterConfig voters */
                voters?: (string[]|null);

                /** ClusterConfig learners */
                learners?: (string[]|null);

                /** ClusterConfig nextVoters */
                nextVoters?: (string[]|null);

                /** ClusterConfig nextLearners */
                nextLearners?: (string[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ClusterConfig. */
            type $Shape = basekv.v1.ClusterConfig.$Properties;
        }

        /**
         * Properties of a MemberProgress.
         * @deprecated Use basekv.v1.MemberProgress.$Properties instead.
         */
        interface IMemberProgress extends basekv.v1.MemberProgress.$Properties {
        }

        /** Represents a MemberProgress. */
        class MemberProgress {

            /**
             * Constructs a new MemberProgress.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.MemberProgress.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MemberProgress storeId. */
            storeId: string;

            /** MemberProgress matchIndex. */
            matchIndex: number;

            /** MemberProgress state. */
            state: string;

            /** MemberProgress silentMs. */
            silentMs: number;

            /**
             * Encodes the specified MemberProgress message. Does not implicitly {@link basekv.v1.MemberProgress.verify|verify} messages.
             * @param message MemberProgress message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.MemberProgress.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MemberProgress message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.MemberProgress & basekv.v1.MemberProgress.$Shape} MemberProgress
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.MemberProgress & basekv.v1.MemberProgress.$Shape;
        }

        namespace MemberProgress {

            /** Properties of a MemberProgress. */
            interface $Properties {

                /** MemberProgress storeId */
                storeId?: (string|null);

                /** MemberProgress matchIndex */
                matchIndex?: (number|null);

                /** MemberProgress state */
                state?: (string|null);

                /** MemberProgress silentMs */
                silentMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MemberProgress. */
            type $Shape = basekv.v1.MemberProgress.$Properties;
        }

        /**
         * Properties of a TransferLeadershipRequest.
         * @deprecated Use basekv.v1.TransferLeadershipRequest.$Properties instead.
         */
        interface ITransferLeadershipRequest extends basekv.v1.TransferLeadershipRequest.$Properties {
        }

        /** Represents a TransferLeadershipRequest. */
        class TransferLeadershipRequest {

            /**
             * Constructs a new TransferLeadershipRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.TransferLeadershipRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TransferLeadershipRequest rangeId. */
            rangeId: string;

            /** TransferLeadershipRequest verHigh. */
            verHigh: number;

            /** TransferLeadershipRequest verLow. */
            verLow: number;

            /** TransferLeadershipRequest storeId. */
            storeId: string;

            /** TransferLeadershipRequest pinMs. */
            pinMs?: (number|null);

            /**
             * Encodes the specified TransferLeadershipRequest message. Does not implicitly {@link basekv.v1.TransferLeadershipRequest.verify|verify} messages.
             * @param message TransferLeadershipRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.TransferLeadershipRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TransferLeadershipRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.TransferLeadershipRequest & basekv.v1.TransferLeadershipRequest.$Shape} TransferLeadershipRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.TransferLeadershipRequest & basekv.v1.TransferLeadershipRequest.$Shape;
        }

        namespace TransferLeadershipRequest {

            /** Properties of a TransferLeadershipRequest. */
            interface $Properties {

                /** TransferLeadershipRequest rangeId */
                rangeId?: (string|null);

                /** TransferLeadershipRequest verHigh */
                verHigh?: (number|null);

                /** TransferLeadershipRequest verLow */
                verLow?: (number|null);

                /** TransferLeadershipRequest storeId */
                storeId?: (string|null);

                /** TransferLeadershipRequest pinMs */
                pinMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a TransferLeadershipRequest. */
            type $Shape = basekv.v1.TransferLeadershipRequest.$Properties;
        }

        /**
         * Properties of a ChangeReplicaConfigRequest.
         * @deprecated Use basekv.v1.ChangeReplicaConfigRequest.$Properties instead.
         */
        interface IChangeReplicaConfigRequest extends basekv.v1.ChangeReplicaConfigRequest.$Properties {
        }

        /** Represents a ChangeReplicaConfigRequest. */
        class ChangeReplicaConfigRequest {

            /**
             * Constructs a new ChangeReplicaConfigRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ChangeReplicaConfigRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ChangeReplicaConfigRequest rangeId. */
            rangeId: string;

            /** ChangeReplicaConfigRequest verHigh. */
            verHigh: number;

            /** ChangeReplicaConfigRequest verLow. */
            verLow: number;

            /** ChangeReplicaConfigRequest voters. */
            voters: string[];

            /** ChangeReplicaConfigRequest learners. */
            learners: string[];

            /**
             * Encodes the specified ChangeReplicaConfigRequest message. Does not implicitly {@link basekv.v1.ChangeReplicaConfigRequest.verify|verify} messages.
             * @param message ChangeReplicaConfigRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ChangeReplicaConfigRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ChangeReplicaConfigRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ChangeReplicaConfigRequest & basekv.v1.ChangeReplicaConfigRequest.$Shape} ChangeReplicaConfigRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ChangeReplicaConfigRequest & basekv.v1.ChangeReplicaConfigRequest.$Shape;
        }

        namespace ChangeReplicaConfigRequest {

            /** Properties of a ChangeReplicaConfigRequest. */
            interface $Properties {

                /** ChangeReplicaConfigRequest rangeId */
                rangeId?: (string|null);

                /** ChangeReplicaConfigRequest verHigh */
                verHigh?: (number|null);

                /** ChangeReplicaConfigRequest verLow */
                verLow?: (number|null);

                /** ChangeReplicaConfigRequest voters */
                voters?: (string[]|null);

                /** ChangeReplicaConfigRequest learners */
                learners?: (string[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ChangeReplicaConfigRequest. */
            type $Shape = basekv.v1.ChangeReplicaConfigRequest.$Properties;
        }

        /**
         * Properties of a SplitRequest.
         * @deprecated Use basekv.v1.SplitRequest.$Properties instead.
         */
        interface ISplitRequest extends basekv.v1.SplitRequest.$Properties {
        }

        /** Represents a SplitRequest. */
        class SplitRequest {

            /**
             * Constructs a new SplitRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SplitRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SplitRequest rangeId. */
            rangeId: string;

            /** SplitRequest verHigh. */
            verHigh: number;

            /** SplitRequest verLow. */
            verLow: number;

            /** SplitRequest splitKey. */
            splitKey: Uint8Array;

            /** SplitRequest pinMs. */
            pinMs?: (number|null);

            /**
             * Encodes the specified SplitRequest message. Does not implicitly {@link basekv.v1.SplitRequest.verify|verify} messages.
             * @param message SplitRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SplitRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SplitRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SplitRequest & basekv.v1.SplitRequest.$Shape} SplitRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SplitRequest & basekv.v1.SplitRequest.$Shape;
        }

        namespace SplitRequest {

            /** Properties of a SplitRequest. */
            interface $Properties {

                /** SplitRequest rangeId */
                rangeId?: (string|null);

                /** SplitRequest verHigh */
                verHigh?: (number|null);

                /** SplitRequest verLow */
                verLow?: (number|null);

                /** SplitRequest splitKey */
                splitKey?: (Uint8Array|null);

                /** SplitRequest pinMs */
                pinMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SplitRequest. */
            type $Shape = basekv.v1.SplitRequest.$Properties;
        }

        /**
         * Properties of a MergeRequest.
         * @deprecated Use basekv.v1.MergeRequest.$Properties instead.
         */
        interface IMergeRequest extends basekv.v1.MergeRequest.$Properties {
        }

        /** Represents a MergeRequest. */
        class MergeRequest {

            /**
             * Constructs a new MergeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.MergeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MergeRequest leftId. */
            leftId: string;

            /** MergeRequest verHigh. */
            verHigh: number;

            /** MergeRequest verLow. */
            verLow: number;

            /** MergeRequest rightId. */
            rightId: string;

            /**
             * Encodes the specified MergeRequest message. Does not implicitly {@link basekv.v1.MergeRequest.verify|verify} messages.
             * @param message MergeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.MergeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MergeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.MergeRequest & basekv.v1.MergeRequest.$Shape} MergeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.MergeRequest & basekv.v1.MergeRequest.$Shape;
        }

        namespace MergeRequest {

            /** Properties of a MergeRequest. */
            interface $Properties {

                /** MergeRequest leftId */
                leftId?: (string|null);

                /** MergeRequest verHigh */
                verHigh?: (number|null);

                /** MergeRequest verLow */
                verLow?: (number|null);

                /** MergeRequest rightId */
                rightId?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MergeRequest. */
            type $Shape = basekv.v1.MergeRequest.$Properties;
        }

        /**
         * Properties of a RecoverRequest.
         * @deprecated Use basekv.v1.RecoverRequest.$Properties instead.
         */
        interface IRecoverRequest extends basekv.v1.RecoverRequest.$Properties {
        }

        /** Represents a RecoverRequest. */
        class RecoverRequest {

            /**
             * Constructs a new RecoverRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.RecoverRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RecoverRequest rangeId. */
            rangeId: string;

            /** RecoverRequest acceptDataLoss. */
            acceptDataLoss: boolean;

            /** RecoverRequest verHigh. */
            verHigh: number;

            /** RecoverRequest verLow. */
            verLow: number;

            /** RecoverRequest storeId. */
            storeId: string;

            /** RecoverRequest lostStores. */
            lostStores: string[];

            /**
             * Encodes the specified RecoverRequest message. Does not implicitly {@link basekv.v1.RecoverRequest.verify|verify} messages.
             * @param message RecoverRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.RecoverRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RecoverRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.RecoverRequest & basekv.v1.RecoverRequest.$Shape} RecoverRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.RecoverRequest & basekv.v1.RecoverRequest.$Shape;
        }

        namespace RecoverRequest {

            /** Properties of a RecoverRequest. */
            interface $Properties {

                /** RecoverRequest rangeId */
                rangeId?: (string|null);

                /** RecoverRequest acceptDataLoss */
                acceptDataLoss?: (boolean|null);

                /** RecoverRequest verHigh */
                verHigh?: (number|null);

                /** RecoverRequest verLow */
                verLow?: (number|null);

                /** RecoverRequest storeId */
                storeId?: (string|null);

                /** RecoverRequest lostStores */
                lostStores?: (string[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RecoverRequest. */
            type $Shape = basekv.v1.RecoverRequest.$Properties;
        }

        /**
         * Properties of a LostSpan.
         * @deprecated Use basekv.v1.LostSpan.$Properties instead.
         */
        interface ILostSpan extends basekv.v1.LostSpan.$Properties {
        }

        /** Represents a LostSpan. */
        class LostSpan {

            /**
             * Constructs a new LostSpan.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.LostSpan.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LostSpan start. */
            start?: (Uint8Array|null);

            /** LostSpan end. */
            end?: (Uint8Array|null);

            /**
             * Encodes the specified LostSpan message. Does not implicitly {@link basekv.v1.LostSpan.verify|verify} messages.
             * @param message LostSpan message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.LostSpan.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LostSpan message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.LostSpan & basekv.v1.LostSpan.$Shape} LostSpan
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.LostSpan & basekv.v1.LostSpan.$Shape;
        }

        namespace LostSpan {

            /** Properties of a LostSpan. */
            interface $Properties {

                /** LostSpan start */
                start?: (Uint8Array|null);

                /** LostSpan end */
                end?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LostSpan. */
            type $Shape = basekv.v1.LostSpan.$Properties;
        }

        /**
         * Properties of a RecreateRequest.
         * @deprecated Use basekv.v1.RecreateRequest.$Properties instead.
         */
        interface IRecreateRequest extends basekv.v1.RecreateRequest.$Properties {
        }

        /** Represents a RecreateRequest. */
        class RecreateRequest {

            /**
             * Constructs a new RecreateRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.RecreateRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RecreateRequest spans. */
            spans: basekv.v1.LostSpan.$Properties[];

            /** RecreateRequest acceptDataLoss. */
            acceptDataLoss: boolean;

            /** RecreateRequest epoch. */
            epoch: string;

            /** RecreateRequest lostStores. */
            lostStores: string[];

            /** RecreateRequest liveStores. */
            liveStores: string[];

            /** RecreateRequest checkFor. */
            checkFor: string;

            /** RecreateRequest verHigh. */
            verHigh: number;

            /**
             * Encodes the specified RecreateRequest message. Does not implicitly {@link basekv.v1.RecreateRequest.verify|verify} messages.
             * @param message RecreateRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.RecreateRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RecreateRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.RecreateRequest & basekv.v1.RecreateRequest.$Shape} RecreateRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.RecreateRequest & basekv.v1.RecreateRequest.$Shape;
        }

        namespace RecreateRequest {

            /** Properties of a RecreateRequest. */
            interface $Properties {

                /** RecreateRequest spans */
                spans?: (basekv.v1.LostSpan.$Properties[]|null);

                /** RecreateRequest acceptDataLoss */
                acceptDataLoss?: (boolean|null);

                /** RecreateRequest epoch */
                epoch?: (string|null);

                /** RecreateRequest lostStores */
                lostStores?: (string[]|null);

                /** RecreateRequest liveStores */
                liveStores?: (string[]|null);

                /** RecreateRequest checkFor */
                checkFor?: (string|null);

                /** RecreateRequest verHigh */
                verHigh?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RecreateRequest. */
            type $Shape = basekv.v1.RecreateRequest.$Properties;
        }

        /**
         * Properties of a RecreateReply.
         * @deprecated Use basekv.v1.RecreateReply.$Properties instead.
         */
        interface IRecreateReply extends basekv.v1.RecreateReply.$Properties {
        }

        /** Represents a RecreateReply. */
        class RecreateReply {

            /**
             * Constructs a new RecreateReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.RecreateReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RecreateReply rangeIds. */
            rangeIds: string[];

            /** RecreateReply verHigh. */
            verHigh: number;

            /** RecreateReply floor. */
            floor: number;

            /**
             * Encodes the specified RecreateReply message. Does not implicitly {@link basekv.v1.RecreateReply.verify|verify} messages.
             * @param message RecreateReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.RecreateReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RecreateReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.RecreateReply & basekv.v1.RecreateReply.$Shape} RecreateReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.RecreateReply & basekv.v1.RecreateReply.$Shape;
        }

        namespace RecreateReply {

            /** Properties of a RecreateReply. */
            interface $Properties {

                /** RecreateReply rangeIds */
                rangeIds?: (string[]|null);

                /** RecreateReply verHigh */
                verHigh?: (number|null);

                /** RecreateReply floor */
                floor?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RecreateReply. */
            type $Shape = basekv.v1.RecreateReply.$Properties;
        }

        /**
         * Properties of a Recreation.
         * @deprecated Use basekv.v1.Recreation.$Properties instead.
         */
        interface IRecreation extends basekv.v1.Recreation.$Properties {
        }

        /** Represents a Recreation. */
        class Recreation {

            /**
             * Constructs a new Recreation.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.Recreation.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Recreation epoch. */
            epoch: string;

            /** Recreation verHigh. */
            verHigh: number;

            /** Recreation spans. */
            spans: basekv.v1.LostSpan.$Properties[];

            /**
             * Encodes the specified Recreation message. Does not implicitly {@link basekv.v1.Recreation.verify|verify} messages.
             * @param message Recreation message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.Recreation.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Recreation message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.Recreation & basekv.v1.Recreation.$Shape} Recreation
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.Recreation & basekv.v1.Recreation.$Shape;
        }

        namespace Recreation {

            /** Properties of a Recreation. */
            interface $Properties {

                /** Recreation epoch */
                epoch?: (string|null);

                /** Recreation verHigh */
                verHigh?: (number|null);

                /** Recreation spans */
                spans?: (basekv.v1.LostSpan.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Recreation. */
            type $Shape = basekv.v1.Recreation.$Properties;
        }

        /**
         * Properties of a ManagementReply.
         * @deprecated Use basekv.v1.ManagementReply.$Properties instead.
         */
        interface IManagementReply extends basekv.v1.ManagementReply.$Properties {
        }

        /** Represents a ManagementReply. */
        class ManagementReply {

            /**
             * Constructs a new ManagementReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ManagementReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ManagementReply code. */
            code: string;

            /** ManagementReply message. */
            message: string;

            /** ManagementReply range. */
            range?: (basekv.v1.RangeDescriptor.$Properties|null);

            /** ManagementReply rightId. */
            rightId: string;

            /** ManagementReply hint. */
            hint: string;

            /**
             * Encodes the specified ManagementReply message. Does not implicitly {@link basekv.v1.ManagementReply.verify|verify} messages.
             * @param message ManagementReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ManagementReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ManagementReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ManagementReply & basekv.v1.ManagementReply.$Shape} ManagementReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ManagementReply & basekv.v1.ManagementReply.$Shape;
        }

        namespace ManagementReply {

            /** Properties of a ManagementReply. */
            interface $Properties {

                /** ManagementReply code */
                code?: (string|null);

                /** ManagementReply message */
                message?: (string|null);

                /** ManagementReply range */
                range?: (basekv.v1.RangeDescriptor.$Properties|null);

                /** ManagementReply rightId */
                rightId?: (string|null);

                /** ManagementReply hint */
                hint?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ManagementReply. */
            type $Shape = basekv.v1.ManagementReply.$Properties;
        }

        /**
         * Properties of a ZombieQuitRequest.
         * @deprecated Use basekv.v1.ZombieQuitRequest.$Properties instead.
         */
        interface IZombieQuitRequest extends basekv.v1.ZombieQuitRequest.$Properties {
        }

        /** Represents a ZombieQuitRequest. */
        class ZombieQuitRequest {

            /**
             * Constructs a new ZombieQuitRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ZombieQuitRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ZombieQuitRequest rangeId. */
            rangeId: string;

            /** ZombieQuitRequest abandoned. */
            abandoned: boolean;

            /**
             * Encodes the specified ZombieQuitRequest message. Does not implicitly {@link basekv.v1.ZombieQuitRequest.verify|verify} messages.
             * @param message ZombieQuitRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ZombieQuitRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ZombieQuitRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ZombieQuitRequest & basekv.v1.ZombieQuitRequest.$Shape} ZombieQuitRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ZombieQuitRequest & basekv.v1.ZombieQuitRequest.$Shape;
        }

        namespace ZombieQuitRequest {

            /** Properties of a ZombieQuitRequest. */
            interface $Properties {

                /** ZombieQuitRequest rangeId */
                rangeId?: (string|null);

                /** ZombieQuitRequest abandoned */
                abandoned?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ZombieQuitRequest. */
            type $Shape = basekv.v1.ZombieQuitRequest.$Properties;
        }

        /**
         * Properties of a ZombieQuitReply.
         * @deprecated Use basekv.v1.ZombieQuitReply.$Properties instead.
         */
        interface IZombieQuitReply extends basekv.v1.ZombieQuitReply.$Properties {
        }

        /** Represents a ZombieQuitReply. */
        class ZombieQuitReply {

            /**
             * Constructs a new ZombieQuitReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ZombieQuitReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ZombieQuitReply code. */
            code: string;

            /** ZombieQuitReply quit. */
            quit: boolean;

            /** ZombieQuitReply message. */
            message: string;

            /**
             * Encodes the specified ZombieQuitReply message. Does not implicitly {@link basekv.v1.ZombieQuitReply.verify|verify} messages.
             * @param message ZombieQuitReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ZombieQuitReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ZombieQuitReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ZombieQuitReply & basekv.v1.ZombieQuitReply.$Shape} ZombieQuitReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ZombieQuitReply & basekv.v1.ZombieQuitReply.$Shape;
        }

        namespace ZombieQuitReply {

            /** Properties of a ZombieQuitReply. */
            interface $Properties {

                /** ZombieQuitReply code */
                code?: (string|null);

                /** ZombieQuitReply quit */
                quit?: (boolean|null);

                /** ZombieQuitReply message */
                message?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ZombieQuitReply. */
            type $Shape = basekv.v1.ZombieQuitReply.$Properties;
        }

        /**
         * Properties of a LeaveRequest.
         * @deprecated Use basekv.v1.LeaveRequest.$Properties instead.
         */
        interface ILeaveRequest extends basekv.v1.LeaveRequest.$Properties {
        }

        /** Represents a LeaveRequest. */
        class LeaveRequest {

            /**
             * Constructs a new LeaveRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.LeaveRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LeaveRequest stay. */
            stay: boolean;

            /**
             * Encodes the specified LeaveRequest message. Does not implicitly {@link basekv.v1.LeaveRequest.verify|verify} messages.
             * @param message LeaveRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.LeaveRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LeaveRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.LeaveRequest & basekv.v1.LeaveRequest.$Shape} LeaveRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.LeaveRequest & basekv.v1.LeaveRequest.$Shape;
        }

        namespace LeaveRequest {

            /** Properties of a LeaveRequest. */
            interface $Properties {

                /** LeaveRequest stay */
                stay?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LeaveRequest. */
            type $Shape = basekv.v1.LeaveRequest.$Properties;
        }

        /**
         * Properties of a LeaveReply.
         * @deprecated Use basekv.v1.LeaveReply.$Properties instead.
         */
        interface ILeaveReply extends basekv.v1.LeaveReply.$Properties {
        }

        /** Represents a LeaveReply. */
        class LeaveReply {

            /**
             * Constructs a new LeaveReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.LeaveReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified LeaveReply message. Does not implicitly {@link basekv.v1.LeaveReply.verify|verify} messages.
             * @param message LeaveReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.LeaveReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LeaveReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.LeaveReply & basekv.v1.LeaveReply.$Shape} LeaveReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.LeaveReply & basekv.v1.LeaveReply.$Shape;
        }

        namespace LeaveReply {

            /** Properties of a LeaveReply. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LeaveReply. */
            type $Shape = basekv.v1.LeaveReply.$Properties;
        }

        /**
         * Properties of a MembersRequest.
         * @deprecated Use basekv.v1.MembersRequest.$Properties instead.
         */
        interface IMembersRequest extends basekv.v1.MembersRequest.$Properties {
        }

        /** Represents a MembersRequest. */
        class MembersRequest {

            /**
             * Constructs a new MembersRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.MembersRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified MembersRequest message. Does not implicitly {@link basekv.v1.MembersRequest.verify|verify} messages.
             * @param message MembersRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.MembersRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MembersRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.MembersRequest & basekv.v1.MembersRequest.$Shape} MembersRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.MembersRequest & basekv.v1.MembersRequest.$Shape;
        }

        namespace MembersRequest {

            /** Properties of a MembersRequest. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MembersRequest. */
            type $Shape = basekv.v1.MembersRequest.$Properties;
        }

        /**
         * Properties of a MembersReply.
         * @deprecated Use basekv.v1.MembersReply.$Properties instead.
         */
        interface IMembersReply extends basekv.v1.MembersReply.$Properties {
        }

        /** Represents a MembersReply. */
        class MembersReply {

            /**
             * Constructs a new MembersReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.MembersReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MembersReply members. */
            members: basekv.v1.ClusterMember.$Properties[];

            /**
             * Encodes the specified MembersReply message. Does not implicitly {@link basekv.v1.MembersReply.verify|verify} messages.
             * @param message MembersReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.MembersReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MembersReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.MembersReply & basekv.v1.MembersReply.$Shape} MembersReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.MembersReply & basekv.v1.MembersReply.$Shape;
        }

        namespace MembersReply {

            /** Properties of a MembersReply. */
            interface $Properties {

                /** MembersReply members */
                members?: (basekv.v1.ClusterMember.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MembersReply. */
            type $Shape = basekv.v1.MembersReply.$Properties;
        }

        /**
         * Properties of a ClusterMember.
         * @deprecated Use basekv.v1.ClusterMember.$Properties instead.
         */
        interface IClusterMember extends basekv.v1.ClusterMember.$Properties {
        }

        /** Represents a ClusterMember. */
        class ClusterMember {

            /**
             * Constructs a new ClusterMember.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.ClusterMember.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ClusterMember hostId. */
            hostId: string;

            /** ClusterMember address. */
            address: string;

            /** ClusterMember state. */
            state: string;

            /** ClusterMember incarnation. */
            incarnation: number;

            /** ClusterMember node. */
            node: string;

            /** ClusterMember stores. */
            stores: string[];

            /**
             * Encodes the specified ClusterMember message. Does not implicitly {@link basekv.v1.ClusterMember.verify|verify} messages.
             * @param message ClusterMember message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.ClusterMember.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClusterMember message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.ClusterMember & basekv.v1.ClusterMember.$Shape} ClusterMember
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.ClusterMember & basekv.v1.ClusterMember.$Shape;
        }

        namespace ClusterMember {

            /** Properties of a ClusterMember. */
            interface $Properties {

                /** ClusterMember hostId */
                hostId?: (string|null);

                /** ClusterMember address */
                address?: (string|null);

                /** ClusterMember state */
                state?: (string|null);

                /** ClusterMember incarnation */
                incarnation?: (number|null);

                /** ClusterMember node */
                node?: (string|null);

                /** ClusterMember stores */
                stores?: (string[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ClusterMember. */
            type $Shape = basekv.v1.ClusterMember.$Properties;
        }

        /**
         * Properties of a LandscapeRequest.
         * @deprecated Use basekv.v1.LandscapeRequest.$Properties instead.
         */
        interface ILandscapeRequest extends basekv.v1.LandscapeRequest.$Properties {
        }

        /** Represents a LandscapeRequest. */
        class LandscapeRequest {

            /**
             * Constructs a new LandscapeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.LandscapeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LandscapeRequest withRanges. */
            withRanges: boolean;

            /**
             * Encodes the specified LandscapeRequest message. Does not implicitly {@link basekv.v1.LandscapeRequest.verify|verify} messages.
             * @param message LandscapeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.LandscapeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LandscapeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.LandscapeRequest & basekv.v1.LandscapeRequest.$Shape} LandscapeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.LandscapeRequest & basekv.v1.LandscapeRequest.$Shape;
        }

        namespace LandscapeRequest {

            /** Properties of a LandscapeRequest. */
            interface $Properties {

                /** LandscapeRequest withRanges */
                withRanges?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LandscapeRequest. */
            type $Shape = basekv.v1.LandscapeRequest.$Properties;
        }

        /**
         * Properties of a LandscapeReply.
         * @deprecated Use basekv.v1.LandscapeReply.$Properties instead.
         */
        interface ILandscapeReply extends basekv.v1.LandscapeReply.$Properties {
        }

        /** Represents a LandscapeReply. */
        class LandscapeReply {

            /**
             * Constructs a new LandscapeReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.LandscapeReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LandscapeReply stores. */
            stores: basekv.v1.PicturedStore.$Properties[];

            /**
             * Encodes the specified LandscapeReply message. Does not implicitly {@link basekv.v1.LandscapeReply.verify|verify} messages.
             * @param message LandscapeReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.LandscapeReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LandscapeReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.LandscapeReply & basekv.v1.LandscapeReply.$Shape} LandscapeReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.LandscapeReply & basekv.v1.LandscapeReply.$Shape;
        }

        namespace LandscapeReply {

            /** Properties of a LandscapeReply. */
            interface $Properties {

                /** LandscapeReply stores */
                stores?: (basekv.v1.PicturedStore.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LandscapeReply. */
            type $Shape = basekv.v1.LandscapeReply.$Properties;
        }

        /**
         * Properties of a PicturedStore.
         * @deprecated Use basekv.v1.PicturedStore.$Properties instead.
         */
        interface IPicturedStore extends basekv.v1.PicturedStore.$Properties {
        }

        /** Represents a PicturedStore. */
        class PicturedStore {

            /**
             * Constructs a new PicturedStore.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.PicturedStore.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** PicturedStore descriptor. */
            descriptor?: (basekv.v1.StoreDescriptor.$Properties|null);

            /** PicturedStore live. */
            live: boolean;

            /** PicturedStore ranges. */
            ranges: number;

            /** PicturedStore leads. */
            leads: number;

            /**
             * Encodes the specified PicturedStore message. Does not implicitly {@link basekv.v1.PicturedStore.verify|verify} messages.
             * @param message PicturedStore message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.PicturedStore.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PicturedStore message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.PicturedStore & basekv.v1.PicturedStore.$Shape} PicturedStore
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.PicturedStore & basekv.v1.PicturedStore.$Shape;
        }

        namespace PicturedStore {

            /** Properties of a PicturedStore. */
            interface $Properties {

                /** PicturedStore descriptor */
                descriptor?: (basekv.v1.StoreDescriptor.$Properties|null);

                /** PicturedStore live */
                live?: (boolean|null);

                /** PicturedStore ranges */
                ranges?: (number|null);

                /** PicturedStore leads */
                leads?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a PicturedStore. */
            type $Shape = basekv.v1.PicturedStore.$Properties;
        }

        /**
         * Properties of a CompactRequest.
         * @deprecated Use basekv.v1.CompactRequest.$Properties instead.
         */
        interface ICompactRequest extends basekv.v1.CompactRequest.$Properties {
        }

        /** Represents a CompactRequest. */
        class CompactRequest {

            /**
             * Constructs a new CompactRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.CompactRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CompactRequest rangeId. */
            rangeId: string;

            /**
             * Encodes the specified CompactRequest message. Does not implicitly {@link basekv.v1.CompactRequest.verify|verify} messages.
             * @param message CompactRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.CompactRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CompactRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.CompactRequest & basekv.v1.CompactRequest.$Shape} CompactRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.CompactRequest & basekv.v1.CompactRequest.$Shape;
        }

        namespace CompactRequest {

            /** Properties of a CompactRequest. */
            interface $Properties {

                /** CompactRequest rangeId */
                rangeId?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CompactRequest. */
            type $Shape = basekv.v1.CompactRequest.$Properties;
        }

        /**
         * Properties of a CompactReply.
         * @deprecated Use basekv.v1.CompactReply.$Properties instead.
         */
        interface ICompactReply extends basekv.v1.CompactReply.$Properties {
        }

        /** Represents a CompactReply. */
        class CompactReply {

            /**
             * Constructs a new CompactReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.CompactReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CompactReply bytesBefore. */
            bytesBefore: number;

            /** CompactReply bytesAfter. */
            bytesAfter: number;

            /**
             * Encodes the specified CompactReply message. Does not implicitly {@link basekv.v1.CompactReply.verify|verify} messages.
             * @param message CompactReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.CompactReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CompactReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.CompactReply & basekv.v1.CompactReply.$Shape} CompactReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.CompactReply & basekv.v1.CompactReply.$Shape;
        }

        namespace CompactReply {

            /** Properties of a CompactReply. */
            interface $Properties {

                /** CompactReply bytesBefore */
                bytesBefore?: (number|null);

                /** CompactReply bytesAfter */
                bytesAfter?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CompactReply. */
            type $Shape = basekv.v1.CompactReply.$Properties;
        }

        /**
         * Properties of a SweepRequest.
         * @deprecated Use basekv.v1.SweepRequest.$Properties instead.
         */
        interface ISweepRequest extends basekv.v1.SweepRequest.$Properties {
        }

        /** Represents a SweepRequest. */
        class SweepRequest {

            /**
             * Constructs a new SweepRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SweepRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SweepRequest from. */
            from: Uint8Array;

            /** SweepRequest nowMs. */
            nowMs: number;

            /**
             * Encodes the specified SweepRequest message. Does not implicitly {@link basekv.v1.SweepRequest.verify|verify} messages.
             * @param message SweepRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SweepRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SweepRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SweepRequest & basekv.v1.SweepRequest.$Shape} SweepRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SweepRequest & basekv.v1.SweepRequest.$Shape;
        }

        namespace SweepRequest {

            /** Properties of a SweepRequest. */
            interface $Properties {

                /** SweepRequest from */
                from?: (Uint8Array|null);

                /** SweepRequest nowMs */
                nowMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SweepRequest. */
            type $Shape = basekv.v1.SweepRequest.$Properties;
        }

        /**
         * Properties of a SweepReply.
         * @deprecated Use basekv.v1.SweepReply.$Properties instead.
         */
        interface ISweepReply extends basekv.v1.SweepReply.$Properties {
        }

        /** Represents a SweepReply. */
        class SweepReply {

            /**
             * Constructs a new SweepReply.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SweepReply.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SweepReply commands. */
            commands: basekv.v1.SweepCommand.$Properties[];

            /** SweepReply next. */
            next: Uint8Array;

            /** SweepReply routes. */
            routes: basekv.v1.ChangeRoutesRequest.$Properties[];

            /**
             * Encodes the specified SweepReply message. Does not implicitly {@link basekv.v1.SweepReply.verify|verify} messages.
             * @param message SweepReply message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SweepReply.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SweepReply message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SweepReply & basekv.v1.SweepReply.$Shape} SweepReply
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SweepReply & basekv.v1.SweepReply.$Shape;
        }

        namespace SweepReply {

            /** Properties of a SweepReply. */
            interface $Properties {

                /** SweepReply commands */
                commands?: (basekv.v1.SweepCommand.$Properties[]|null);

                /** SweepReply next */
                next?: (Uint8Array|null);

                /** SweepReply routes */
                routes?: (basekv.v1.ChangeRoutesRequest.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SweepReply. */
            type $Shape = basekv.v1.SweepReply.$Properties;
        }

        /**
         * Properties of a SweepCommand.
         * @deprecated Use basekv.v1.SweepCommand.$Properties instead.
         */
        interface ISweepCommand extends basekv.v1.SweepCommand.$Properties {
        }

        /** Represents a SweepCommand. */
        class SweepCommand {

            /**
             * Constructs a new SweepCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: basekv.v1.SweepCommand.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SweepCommand key. */
            key: Uint8Array;

            /** SweepCommand kind. */
            kind: number;

            /** SweepCommand body. */
            body: Uint8Array;

            /**
             * Encodes the specified SweepCommand message. Does not implicitly {@link basekv.v1.SweepCommand.verify|verify} messages.
             * @param message SweepCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: basekv.v1.SweepCommand.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SweepCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {basekv.v1.SweepCommand & basekv.v1.SweepCommand.$Shape} SweepCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): basekv.v1.SweepCommand & basekv.v1.SweepCommand.$Shape;
        }

        namespace SweepCommand {

            /** Properties of a SweepCommand. */
            interface $Properties {

                /** SweepCommand key */
                key?: (Uint8Array|null);

                /** SweepCommand kind */
                kind?: (number|null);

                /** SweepCommand body */
                body?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SweepCommand. */
            type $Shape = basekv.v1.SweepCommand.$Properties;
        }
    }
}

export import v1 = basekv.v1;
