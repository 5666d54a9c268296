image:
  # Build the image from deploy/Dockerfile and push it to a registry that the cluster can reach.
  repository: gofka
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent

# Number of nodes. The first `voters` of them store the metadata. Use an odd number of voters, and
# don't change it later. With one voter, the other nodes need `gofka.cluster.id` in `settings`.
replicas: 3
voters: 3

# Additional server.properties entries for all nodes.
settings:
  default.replication.factor: 3
  min.insync.replicas: 2

storage:
  size: 20Gi
  # Default: the cluster's default storage class.
  className: ""

resources:
  requests:
    cpu: "1"
    memory: 1Gi

# Requires the Prometheus operator's custom resources.
monitoring:
  podMonitor: false
  rules: false
