# Kubeflow's training operator: it gives every pod RANK, WORLD_SIZE, MASTER_ADDR and MASTER_PORT. A pod that dies is started
# again, all of them go on from the last checkpoint, and the volume is seen by each. The image is yours: this repository,
# built with ./hone doctor.
apiVersion: kubeflow.org/v1
kind: PyTorchJob
metadata:
  name: hone
spec:
  runPolicy:
    backoffLimit: 12 # restarts of all pods together; without it, a refused run would start again for ever
  pytorchReplicaSpecs:
    Master: &rank
      replicas: 1
      restartPolicy: OnFailure
      template:
        spec:
          terminationGracePeriodSeconds: 180 # for the last step and its checkpoint
          containers:
            - name: pytorch
              image: registry.example.org/hone:latest
              workingDir: /work
              command: [/opt/hone/hone, rlhf, --model, models/base, --preferences, pairs.jsonl, --out, runs/rlhf, --resume]
              resources:
                limits: {cpu: "8", memory: 32Gi}
              volumeMounts:
                - {name: work, mountPath: /work}
          volumes:
            - name: work
              persistentVolumeClaim: {claimName: work}
    Worker:
      <<: *rank
      replicas: 3
