# The three stages of RLHF on Anthropic's dialogues, with RAFT and PPO as alternatives for the last one.
# After LMFlow's walk-through. This size trains adapters on SmolLM2-135M, on a small part of the data.
out: runs/hh-rlhf
model: HuggingFaceTB/SmolLM2-135M-Instruct
train_mode: lora
max_length: 192
skip_long_rows: true              # pairs whose answers are too long
skip_bad_rows: true               # prompts that are too long
max_completion_length: 32
temperature: 1
stages:
  - command: sft                  # on the preferred dialogues
    data: Anthropic/hh-rlhf:helpful-base/train
    dataset_text_field: chosen
    per_device_train_batch_size: 4
    max_steps: 20
    learning_rate: 5e-4
    merge_adapter: true           # later stages start from a complete model
  - command: reward
    data: Anthropic/hh-rlhf:helpful-base/train
    eval_data: Anthropic/hh-rlhf:helpful-base/test(size=64)
    per_device_train_batch_size: 8
    max_steps: 25
    learning_rate: 5e-4
  - command: raft                 # imitate the best of four answers
    model: stage sft
    data: Anthropic/hh-rlhf:helpful-base/train
    reward_model: stage reward
    num_generations: 4
    acceptance_ratio: 0.25
    per_device_train_batch_size: 16
    max_steps: 8
    learning_rate: 5e-4
  - command: ppo
    model: stage sft
    data: Anthropic/hh-rlhf:helpful-base/train
    reward_model: stage reward
    critic: shared
    per_device_train_batch_size: 8
    max_steps: 16
    learning_rate: 3e-4
  - command: evaluate             # each beside the model after SFT
    name: raft-answers
    model: stage raft
    data: Anthropic/hh-rlhf:helpful-base/test(size=48)
    reward_model: stage reward
  - command: evaluate
    name: ppo-answers
    model: stage ppo
    data: Anthropic/hh-rlhf:helpful-base/test(size=48)
    reward_model: stage reward
