# Three ways for a small model to learn from a larger one, on school mathematics.
# After LLM-Dojo. In this size, the chat model SmolLM2-360M teaches adapters on the base model SmolLM2-135M.
out: runs/distil
chat_template: chatml             # the base model has none
train_mode: lora
max_length: 128
skip_bad_rows: true               # questions that are too long
max_completion_length: 32
per_device_train_batch_size: 2
max_steps: 8
learning_rate: 3e-3
logging_steps: 1
stages:
  - &student
    command: gkd
    name: supervised              # on the answers in the data
    model: HuggingFaceTB/SmolLM2-135M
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
    beta: 0.5
  - &answers
    command: evaluate             # each beside the student before training
    name: supervised-answers
    model: stage supervised
    data: openai/gsm8k:main/test
    max_samples: 24
    metrics: rouge_l              # similarity to the reference solution
  - <<: *answers
    name: sequence-answers
    model: stage sequence
  - <<: *answers
    name: on-policy-answers
    model: stage on-policy
