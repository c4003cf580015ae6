# Three vLLM servers, and a trainer with five GPUs. hone plan proposes a division for your model. New weights pass
# through the volume, which needs ReadWriteMany and the same path in all pods. Each server has its own address, because
# the trainer must reach each of them. The image of the trainer is yours: build it with this repository's Dockerfile.
apiVersion: v1
kind: Service
metadata:
  name: sampler
spec:
  clusterIP: None
  selector: {app: sampler}
  ports:
    - port: 8000
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: sampler
spec:
  serviceName: sampler
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: sampler}
  template:
    metadata:
      labels: {app: sampler}
    spec:
      containers:
        - name: vllm
          image: vllm/vllm-openai:v0.35.0
          command: [vllm, serve, /work/models/base, --logprobs-mode, processed_logprobs]
          env:
            - {name: VLLM_SERVER_DEV_MODE, value: "1"}
          readinessProbe:
            httpGet: {path: /health, port: 8000}
          resources:
            limits: {nvidia.com/gpu: 1}
          volumeMounts:
            - {name: work, mountPath: /work, readOnly: true}
      volumes:
        - name: work
          persistentVolumeClaim: {claimName: work}
---
# vLLM's routes for new weights need no key, so only the trainer may reach the servers.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: sampler
spec:
  podSelector:
    matchLabels: {app: sampler}
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: trainer}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: trainer
spec:
  podFailurePolicy:
    rules:
      - action: FailJob # refused, rolled back, or waiting for ratings: a restart would end in the same way
        onExitCodes: {operator: In, values: [2, 3, 5]}
  template:
    metadata:
      labels: {app: trainer}
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 180 # for the last step and its checkpoint
      containers:
        - name: hone
          image: registry.example.org/hone:latest
          workingDir: /work
          command: [/opt/hone/hone, launch, --devices, "5", grpo, --model, models/base, --data, prompts.jsonl,
                    --reward, numeric_match, --sharding, zero1, --max_staleness, "1", --sampler_timeout, "900",
                    --samplers, "http://sampler-0.sampler:8000,http://sampler-1.sampler:8000,http://sampler-2.sampler:8000",
                    --out, runs/maths, --resume]
          resources:
            limits: {nvidia.com/gpu: 5}
          volumeMounts:
            - {name: work, mountPath: /work}
      volumes:
        - name: work
          persistentVolumeClaim: {claimName: work}
