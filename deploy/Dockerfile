# Builds the Gofka image. Run from the repository root:
#   docker build -f deploy/Dockerfile -t gofka .
#   docker run -p 9092:9092 -v gofka:/var/lib/gofka gofka
FROM node:24-slim AS build
WORKDIR /src
COPY . .
RUN npm ci && npm pack --pack-destination /tmp

FROM node:24-slim
COPY --from=build /tmp/gofka-*.tgz /tmp/
RUN npm install --global --omit=dev /tmp/gofka-*.tgz && rm /tmp/gofka-*.tgz \
  && install -d -o node -g node /var/lib/gofka /var/log/gofka
COPY deploy/container.properties /etc/gofka/server.properties
# Size V8's thread pool by the core count. The default of four threads delays requests on small machines.
ENV NODE_OPTIONS=--v8-pool-size=0
USER node
VOLUME /var/lib/gofka
EXPOSE 9092 9404 19093
# SIGTERM shuts the node down gracefully. That takes at most five seconds, unless it has thousands of logs to close.
STOPSIGNAL SIGTERM
# Healthy when clients can connect and the node's replicas are in sync. `docker inspect` shows why a check failed.
# Tries HTTP, then HTTPS. Without gofka.http.port, this only checks that port 9092 accepts connections.
HEALTHCHECK --interval=5s --timeout=5s --start-period=60s --retries=3 \
  CMD ["node", "-e", "const url = 'http://127.0.0.1:9404/health/ready'; const ask = (scheme, failed) => require(scheme).get(url.replace('http', scheme), { rejectUnauthorized: false }, (a) => a.pipe(process.stdout).on('unpipe', () => process.exit(a.statusCode === 200 ? 0 : 1))).on('error', failed); ask('http', () => ask('https', () => require('net').connect(9092, '127.0.0.1').on('connect', () => process.exit(0)).on('error', () => process.exit(1))))"]
ENTRYPOINT ["gofka"]
# Settings can be passed as environment variables, as with Kafka's images: -e KAFKA_NUM_PARTITIONS=6
CMD ["start", "/etc/gofka/server.properties", "--env-settings"]
