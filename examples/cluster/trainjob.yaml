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
      failurePolicy:
        maxRestarts: 10
        rules:
          - {name: refused, action: FailJobSet, onJobFailureReasons: [PodFailurePolicy]}
      replicatedJobs:
        - name: node
          template:
            metadata:
              labels:
                trainer.kubeflow.org/trainjob-ancestor-step: trainer
            spec:
              backoffLimit: 0
              podFailurePolicy:
                rules:
                  - action: FailJob # refused, rolled back, or waiting for ratings: a restart would end in the same way
                    onExitCodes: {operator: In, values: [2, 3, 5]}
              template:
                spec:
                  restartPolicy: Never
                  terminationGracePeriodSeconds: 180 # for the last step and its checkpoint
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
