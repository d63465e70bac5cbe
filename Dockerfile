# One base-kv node, or with the command `mqtt start` one MQTT broker, built from the npm package.
FROM node:26-bookworm-slim AS base
WORKDIR /base-kv

# Only the manifests reach the dependency stages, so that a source change does not invalidate their cache.
FROM base AS manifests
COPY . .
RUN find . -type f ! -name package.json ! -name package-lock.json ! -name .npmrc -delete && find . -type d -empty -delete

FROM base AS dependencies
COPY --from=manifests /base-kv .
RUN npm ci --ignore-scripts --omit=dev --workspaces=false

# The toolchain for the patched LevelDB stays in this stage.
FROM base AS build
RUN apt-get update && apt-get install -y --no-install-recommends g++ make python3
COPY --from=manifests /base-kv .
RUN npm ci --ignore-scripts
COPY . .
# `npm pack` alone would succeed without LevelDB.
RUN npm run build:leveldb && npm pack && tar -xzf base-kv-*.tgz

FROM base
COPY --from=dependencies /base-kv/node_modules node_modules
COPY --from=build /base-kv/package .
# A new volume mounted at /data inherits this owner.
RUN ln -s /base-kv/bin/base-kv.mjs /usr/local/bin/base-kv && mkdir /data && chown node:node /data
USER node
ENV NODE_ENV=production BASE_KV_DATA_DIR=/data
VOLUME /data
# gRPC, gossip, the admin API and MQTT.
EXPOSE 7701 7701/udp 8091 1883
HEALTHCHECK --interval=5s --timeout=3s --retries=12 CMD ["node", "/base-kv/scripts/package/healthcheck.mjs"]
# `base-kv node start` replaces itself with the node, which is therefore PID 1 and receives the stop signal.
ENTRYPOINT ["base-kv"]
CMD ["node", "start"]
