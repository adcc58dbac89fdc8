# The three commands on a slim Debian, with the original's config files. Users exec into the
# container, as the original's README describes.
#
# The base images are arguments, so that the image can be built without a registry: `go tool
# mage image` then builds stand-ins for them.
ARG BUILD_BASE=golang:1.27
ARG RUN_BASE=debian:bookworm-slim

FROM ${BUILD_BASE} AS build
# The Go module proxy; empty: Go's own default.
ARG GOPROXY=""
ENV CGO_ENABLED=0 GOFLAGS=-trimpath
# Compile the packages of the standard library in a layer of their own. Changes of the source
# then leave this layer alone.
RUN go build net/http net/http/pprof html/template encoding/json encoding/xml log/slog compress/gzip
WORKDIR /src
COPY go.mod go.sum ./
# Likewise for the modules, so that a build after an edit is quick and needs no network.
RUN go build github.com/alecthomas/kong github.com/miekg/dns github.com/google/nftables \
    github.com/prometheus/client_golang/prometheus/promhttp golang.org/x/sync/errgroup golang.org/x/term \
    golang.org/x/text/encoding/unicode
COPY internal internal
COPY gossipnode gossipnode
COPY provider provider
COPY monitor monitor
RUN go build -ldflags "-s -w" -o /out/ ./monitor ./provider ./gossipnode ./internal/packets
# COPY keeps the modes of the clone's files, which depend on the user's umask. So they are set here.
COPY config_files config_files
RUN chmod -R 755 config_files && find config_files -type f -exec chmod 644 {} + && \
    install -D -m 755 internal/python-command.sh /python/python && ln -s python /python/python3

FROM ${RUN_BASE}
RUN useradd --create-home --shell /bin/bash app_user && install -d -o app_user /home/app_user/data
# The harness runs packets in helper containers, to make the network fail.
COPY --from=build /out/ /usr/local/bin/
WORKDIR /home/app_user
COPY --from=build --chown=app_user:app_user /src/config_files config_files
# Clusters without shells run in data, which is on a volume or in memory. The standalone part
# of the README uses ./config/monitor.json.
RUN ln -s config_files config
# The original's commands, such as "python gossip_server.py", start the Go programs. The folder
# comes last on the PATH, so that an installed Python wins. Shells add it too, because a login or a
# user may have replaced the PATH.
COPY --from=build /python /opt/python-commands
ENV PATH=$PATH:/opt/python-commands BASH_ENV=/etc/profile.d/python-commands.sh
RUN echo 'case :$PATH: in *:/opt/python-commands:*) ;; *) PATH=$PATH:/opt/python-commands ;; esac' >$BASH_ENV && \
    echo ". $BASH_ENV" >>/etc/bash.bashrc
USER app_user
CMD ["bash"]
