# The broker's image. The context is what `make image` stages in build/image: compiled code and production packages,
# so nothing is fetched or bundled here. The root file system may be read-only: data goes to the volume, nothing else
# is written. Node is process 1 and handles SIGTERM itself; the broker starts no children that would need a reaper.
FROM node:26-bookworm-slim

ARG VERSION=unknown
ARG REVISION=unknown
LABEL org.opencontainers.image.title="caudal" \
      org.opencontainers.image.description="A Kubernetes-native log broker that speaks the Kafka wire protocol" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}"

# The numeric id lets a cluster verify that the user is not root.
RUN install -d -o 1000 -g 1000 -m 0750 /var/lib/caudal
COPY . /opt/caudal
# A short run of a broker leaves V8's compiled code, so that pods start sooner. It fits only the same Node and the same user.
RUN install -d -o 1000 -g 1000 /opt/caudal/build \
 && (timeout 2 setpriv --reuid 1000 --regid 1000 --clear-groups \
      /opt/caudal/bin/caudal broker --data-dir /tmp/first-run --listener 127.0.0.1:0 || true) \
 && rm -rf /tmp/first-run && chown -R 0:0 /opt/caudal/build && chmod -R a+rX /opt/caudal/build
ENV NODE_ENV=production
WORKDIR /var/lib/caudal
USER 1000:1000
VOLUME /var/lib/caudal
EXPOSE 9092 9644
STOPSIGNAL SIGTERM
ENTRYPOINT ["/opt/caudal/bin/caudal"]
# No flag for the listeners and for log.dirs, so that the environment can set them. The default listener is port 9092.
CMD ["broker", "--set", "log.dir=/var/lib/caudal", "--admin", ":9644"]
