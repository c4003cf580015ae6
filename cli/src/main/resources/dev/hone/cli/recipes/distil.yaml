# Three ways for a small model to learn from a larger one, on school mathematics.
# After LLM-Dojo. In this size, SmolLM2-360M teaches adapters on SmolLM2-135M.
out: runs/distil
train_mode: lora
max_length: 256
max_completion_length: 64
per_device_train_batch_size: 4
max_steps: 16
learning_rate: 5e-4
stages:
  - &student
    command: gkd
    name: supervised              # on the answers in the data
    model: HuggingFaceTB/SmolLM2-135M-Instruct
    teacher_model: HuggingFaceTB/SmolLM2-360M-Instruct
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
    data: openai/gsm8k:main/test(size=32)
    metrics: rouge_l              # similarity to the reference solution
  - command: evaluate
    name: sequence-answers
    model: stage sequence
    data: openai/gsm8k:main/test(size=32)
    metrics: rouge_l              # similarity to the reference solution
  - command: evaluate
    name: on-policy-answers
    model: stage on-policy
    data: openai/gsm8k:main/test(size=32)
    metrics: rouge_l              # similarity to the reference solution
