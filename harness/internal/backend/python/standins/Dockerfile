# The peers under the original's names, as an image for
#   go tool mage interop:mixed NAME
# built by
#   docker build -t NAME harness/internal/backend/python/standins
ARG BASE=python:3-slim
FROM ${BASE}
WORKDIR /app
RUN mkdir -p config_files && \
    echo '{"port": 5000, "seed_host": "node2", "seed_port": 5000}' >config_files/config1.json
COPY rpc.py ./
COPY monitor.py Monitoring_Node.py
COPY provider.py Provider_Node.py
COPY node.py gossip_server.py
CMD ["bash"]
