# Teaches a model to answer with only the name of a city, and tests it on other countries:
#   hone pipeline examples/pipeline.yaml
# A stage takes the settings of its command (docs/training.md#pipelines). For a file with a reward model and reinforcement
# learning, run hone rlhf --write_only on your preferences.
out: runs/pipeline
model: HuggingFaceTB/SmolLM2-135M-Instruct   # later stages continue with the model of the previous one
per_device_train_batch_size: 8               # settings up here apply to every stage that knows them
verdict: false                               # the last stage checks the result

stages:
  - command: sft
    data: examples/capitals.jsonl
    train_mode: full
    learning_rate: 1.0e-4
    num_train_epochs: 2

  - command: dpo
    data: examples/capital-pairs.jsonl
    num_train_epochs: 1

  - command: evaluate
    before: HuggingFaceTB/SmolLM2-135M-Instruct
    data: examples/capitals-test.jsonl
    reward: exact_match
    max_completion_length: 16
    fail_if_worse: true
