# The manual describes these values in docs/reference/kubernetes/deployment.md.

# Required: the image that `headgate package image` builds, under the name that it has in your registry.
image: ""
imagePullPolicy: IfNotPresent
imagePullSecrets: []

replicas: 2

# Options of `headgate run --kubernetes`. An empty value leaves the option at its default.
controllerName: headgate.io/controller
publishAddresses: []
bindAddress: ""
ports:
  http: 8080
  https: 8443
  probe: 8081
trustedProxies: []
proxyProtocol: false
allowExternalNames: false
workers: null
transport: ""
site: ""
logFormat: ""
# With always, a new pod reports readiness only after its JIT warm-up.
warmUp: always
warmUpTimeout: ""
extraArgs: []

ingress:
  # The IngressClass to create; empty for none.
  className: headgate
  isDefaultClass: false
  # Classes of other controllers whose Ingresses Headgate serves too, such as nginx.
  otherClasses: []
  withoutClass: false
  # NAMESPACE/NAME of a TLS Secret.
  defaultCertificate: ""
  reserveHosts: false
  ignoreAnnotations: []

gateway:
  # Creates the GatewayClass and the permissions that Gateways need. With auto, only if the cluster has the CRDs.
  enabled: auto
  className: headgate
  ports: ""
  serviceType: ""

# Headgate's configuration file, which needs no listeners; null for none. Running pods reload it.
config:
  admin: {bind: "127.0.0.1:9901"}
  # access-log: {path: "-"}

# Required if config sets announce, drain or tunnel-drain. The default, 45, covers their defaults.
terminationGracePeriodSeconds: null

# The Service for Ingresses. The Services of Gateways copy its externalTrafficPolicy and ipFamilyPolicy.
service:
  type: LoadBalancer
  annotations: {}
  externalTrafficPolicy: ""
  ipFamilyPolicy: ""
  loadBalancerClass: ""
  loadBalancerSourceRanges: []
  # For example {http: 30080, https: 30443}.
  nodePorts: {}

resources:
  requests: {cpu: 250m, memory: 512Mi}
  limits: {memory: 1024Mi}
# JVM options. The heap gets half of the memory limit; buffers and the JVM need the rest.
javaOptions: "-XX:MaxRAMPercentage=50"

podDisruptionBudget:
  enabled: true
  maxUnavailable: 1

# Replaces the default, which prefers different nodes and zones.
topologySpreadConstraints: []
affinity: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

extraEnv: []
extraPorts: []
extraVolumes: []
extraVolumeMounts: []
