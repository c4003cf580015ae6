# The three stages of RLHF on Anthropic's dialogues, with RAFT and PPO as alternatives for the last one.
# After LMFlow's walk-through. This size trains adapters on distilgpt2, on short dialogues. They contain harmful text.
out: runs/hh-rlhf
model: distilbert/distilgpt2
chat_template: hh                 # Human: … Assistant: …
train_mode: lora
max_length: 64
skip_long_rows: true              # pairs whose answers are too long
skip_bad_rows: true               # prompts that are too long
max_completion_length: 24
temperature: 1
logging_steps: 1
stages:
  - command: sft                  # on the preferred dialogues
    data: Anthropic/hh-rlhf:harmless-base/train
    dataset_text_field: chosen
    disable_dropout: true
    max_steps: 12
    learning_rate: 2e-3
    merge_adapter: true           # later stages start from a complete model
  - command: reward
    model: sentence-transformers/all-MiniLM-L6-v2 # an encoder of 23M parameters
    chat_template: "{{ cls_token }}{% for turn in messages %}{{ turn.content + sep_token }}{% endfor %}"
    data: Anthropic/hh-rlhf:harmless-base/train
    eval_data: Anthropic/hh-rlhf:harmless-base/test(size=120)
    eval_on_start: false
    max_steps: 48
    learning_rate: 1e-3
  - command: raft                 # imitate the best of four answers
    model: stage sft
    data: Anthropic/hh-rlhf:harmless-base/train
    reward_model: stage reward
    num_generations: 4
    acceptance_ratio: 0.25
    per_device_train_batch_size: 32
    max_steps: 8
    learning_rate: 2e-3
  - command: ppo
    model: stage sft
    data: Anthropic/hh-rlhf:harmless-base/train
    reward_model: stage reward
    critic: shared                # a value head on the policy, instead of a second model
    value_head_init: zero         # a random head would start with large values on GPT-2
    per_device_train_batch_size: 16
    max_steps: 12
    learning_rate: 1e-3
  - &answers
    command: evaluate             # each beside the model after SFT
    name: raft-answers
    model: stage raft
    data: Anthropic/hh-rlhf:harmless-base/test
    max_samples: 64
    reward_model: stage reward
  - <<: *answers
    name: ppo-answers
    model: stage ppo
