# PPO that raises helpfulness while it keeps the cost of harm below a limit. The data contain harmful text.
# After Safe-RLHF. This size trains adapters on distilgpt2, on short rows.
out: runs/safe-rlhf
model: distilbert/distilgpt2
chat_template: hh                 # Human: … Assistant: …
train_mode: lora
max_length: 64
skip_long_rows: true              # pairs whose answers are too long
skip_bad_rows: true               # prompts that are too long
max_completion_length: 24
temperature: 1
learning_rate: 1e-3
logging_steps: 1
stages:
  - command: sft                  # on answers of any kind, so that the model learns to reply
    data: PKU-Alignment/PKU-SafeRLHF:data/Alpaca-7B/train
    prompt_field: prompt
    completion_field: response_0
    disable_dropout: true
    max_steps: 12
    learning_rate: 2e-3
    merge_adapter: true           # later stages start from a complete model
  - &scorer
    command: reward               # from better_response_id
    model: sentence-transformers/all-MiniLM-L6-v2 # an encoder of 23M parameters
    chat_template: "{{ cls_token }}{% for turn in messages %}{{ turn.content + sep_token }}{% endfor %}"
    data: PKU-Alignment/PKU-SafeRLHF:data/Alpaca-7B/train
    eval_data: PKU-Alignment/PKU-SafeRLHF:data/Alpaca-7B/test(size=72)
    eval_on_start: false
    max_steps: 32
  - <<: *scorer
    command: cost                 # from safer_response_id; harmful answers get a cost above 0
  - command: ppo-lag
    data: PKU-Alignment/PKU-SafeRLHF:data/Alpaca-7B/train
    reward_model: stage reward
    cost_model: stage cost
    threshold: 0                  # the weight of the cost grows while the mean cost is higher
    lambda_max: 5
    critic: shared                # value heads on the policy, instead of two more models
    value_head_init: zero         # a random head would start with large values on GPT-2
    kl_coef: 0.01
    per_device_train_batch_size: 16
    max_steps: 12
  - command: evaluate             # beside the model after SFT; a lower cost is better
    data: PKU-Alignment/PKU-SafeRLHF:data/Alpaca-7B/test
    max_samples: 64
    reward_model: stage reward
    cost_model: stage cost
