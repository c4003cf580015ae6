# Three ways for a small model to learn from a larger one, on school mathematics.
# The settings of LLM-Dojo's distillation script, which leaves the choice of models and data to the user.
out: runs/distil-paper
devices: 2                        # A100 with 40 GB
sharding: zero3
train_mode: lora
lora_r: 32
lora_alpha: 16
max_length: 1024
max_completion_length: 512
per_device_train_batch_size: 8
gradient_accumulation_steps: 8
num_train_epochs: 1
learning_rate: 2e-5
stages:
  - &student
    command: gkd
    name: supervised              # on the answers in the data
    model: Qwen/Qwen2.5-1.5B-Instruct
    teacher_model: Qwen/Qwen2.5-7B-Instruct
    data: openai/gsm8k:main/train
    prompt_field: question
    completion_field: answer
    lmbda: 0
    beta: 0
  - <<: *student
    name: sequence                # on the teacher's answers
    seq_kd: true
  - <<: *student
    name: on-policy               # on the student's own answers
    lmbda: 1
    beta: 1
  - command: evaluate             # each beside the student before training
    name: supervised-answers
    model: stage supervised
    data: openai/gsm8k:main/test
    reward: numeric_match
  - command: evaluate
    name: sequence-answers
    model: stage sequence
    data: openai/gsm8k:main/test
    reward: numeric_match
  - command: evaluate
    name: on-policy-answers
    model: stage on-policy
    data: openai/gsm8k:main/test
    reward: numeric_match
