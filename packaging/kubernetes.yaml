# Three members of printq on Kubernetes 1.31 or later: see docs/operating/containers.md.
# Before you apply this file, set the image below and create the Secret "printq".

# Gives each member a DNS name. Members must find each other before they can become ready.
apiVersion: v1
kind: Service
metadata:
  name: printq-members
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: printq}
  ports:
    - {name: https, port: 8631}
    - {name: peer, port: 8632}
---
# The address for clients.
apiVersion: v1
kind: Service
metadata:
  name: printq
spec:
  selector: {app: printq}
  ports:
    - {name: https, port: 8631}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: printq
spec:
  serviceName: printq-members
  replicas: 3 # changing this does not change the membership
  ordinals: {start: 1} # members are numbered from 1
  podManagementPolicy: Parallel # no member becomes ready alone
  selector:
    matchLabels: {app: printq}
  template:
    metadata:
      labels: {app: printq}
    spec:
      terminationGracePeriodSeconds: 50 # after preStop, a member needs up to 35 to finish its pages and hand over
      automountServiceAccountToken: false
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: printq}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: printq
          image: registry.example/printq:VERSION
          args: [serve]
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: DOMAIN
              value: printq-members.$(NAMESPACE).svc
            - name: PRINTQ_SECRET
              valueFrom: {secretKeyRef: {name: printq, key: secret}}
            - name: PRINTQ_JOIN # the invitation for a pod that has lost its volume
              valueFrom: {secretKeyRef: {name: printq, key: join, optional: true}}
            - name: PRINTQ_BOOTSTRAP_ID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            - name: PRINTQ_CLUSTER
              value: 1=printq-1.$(DOMAIN):8632,2=printq-2.$(DOMAIN):8632,3=printq-3.$(DOMAIN):8632
            - name: PRINTQ_HTTP
              value: ":8631"
            - name: PRINTQ_PEER
              value: ":8632"
            - name: PRINTQ_ADVERTISE_HTTP
              value: $(POD).$(DOMAIN):8631
            - name: PRINTQ_ADVERTISE_PEER
              value: $(POD).$(DOMAIN):8632
            - name: PRINTQ_HOST # the names that clients use
              value: printq printq.$(NAMESPACE) printq.$(NAMESPACE).svc printq.$(NAMESPACE).svc.cluster.local
          resources: # with a memory limit, Kubernetes 1.28 and later kill the whole member if a renderer exceeds it
            requests: {memory: 1Gi} # with one renderer at work: see docs/operating/install.md
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          lifecycle: # keeps accepting connections until the Service has stopped sending them
            preStop: {sleep: {seconds: 5}}
          startupProbe:
            httpGet: {path: /livez, port: 8631}
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /livez, port: 8631}
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: "/readyz?voter", port: 8631}
            periodSeconds: 1
            timeoutSeconds: 3
          volumeMounts:
            - {name: data, mountPath: /var/lib/printq}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi} # see docs/operating/install.md; an existing StatefulSet cannot change this
---
# A node drain stops a member only while the others are ready.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: printq
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: printq}
---
# The same rule for rollouts, which ignore the budget and would stop printq-3 while printq-1 or printq-2 is down.
# The policy and its binding apply to all namespaces, so they need a cluster administrator. The rest works without them.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: printq-rollout
spec:
  paramKind: {apiVersion: apps/v1, kind: StatefulSet}
  matchConstraints:
    objectSelector:
      matchLabels: {app: printq}
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [DELETE]}
  matchConditions:
    - name: by-the-controller
      expression: request.userInfo.username == 'system:serviceaccount:kube-system:statefulset-controller'
    - name: running
      expression: oldObject.status.phase == 'Running'
  variables:
    - name: ready
      expression: oldObject.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')
  validations:
    - expression: "params.status.?readyReplicas.orValue(0) - (variables.ready ? 1 : 0) >= params.spec.replicas - 1"
      message: the rollout waits until the other members of printq are ready
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: printq-rollout
spec:
  policyName: printq-rollout
  paramRef: {name: printq, parameterNotFoundAction: Allow}
  validationActions: [Deny]
