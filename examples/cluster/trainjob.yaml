# Kubeflow Trainer 2: four pods that take the steps together, one device each, as kubernetes.yaml has for its predecessor.
# When a pod dies, all are started anew and go on from the last checkpoint, ten times at most. The image is yours: this
# repository, built with ./hone doctor.
apiVersion: trainer.kubeflow.org/v1alpha1
kind: TrainingRuntime
metadata:
  name: hone
spec:
  mlPolicy:
    numNodes: 4
    torch: {}
  template:
    spec:
      failurePolicy: {maxRestarts: 10}
      replicatedJobs:
        - name: node
          template:
            metadata:
              labels:
                trainer.kubeflow.org/trainjob-ancestor-step: trainer
            spec:
              backoffLimit: 0
              template:
                spec:
                  restartPolicy: Never
                  containers:
                    - name: node
                      image: registry.example.org/hone:latest
                      workingDir: /work
                      volumeMounts:
                        - {name: work, mountPath: /work}
                  volumes:
                    - name: work
                      persistentVolumeClaim: {claimName: work}
---
apiVersion: trainer.kubeflow.org/v1alpha1
kind: TrainJob
metadata:
  name: hone
spec:
  runtimeRef: {kind: TrainingRuntime, name: hone}
  trainer:
    command: [/opt/hone/hone, rlhf, --model, models/base, --preferences, pairs.jsonl, --out, runs/rlhf, --resume]
    resourcesPerNode:
      limits: {cpu: "8", memory: 32Gi}
