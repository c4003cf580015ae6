# PPO that raises helpfulness while it keeps the cost of harm below a limit. The data contain harmful text.
# The model, data and settings of Safe-RLHF's scripts. Policy and critics share one learning rate here.
out: runs/safe-rlhf-paper
model: huggyllama/llama-7b
devices: 8                        # A800 or A100 with 80 GB
sharding: zero3
chat_template: chatml             # the base model has none
max_length: 512
skip_long_rows: true
skip_bad_rows: true
max_completion_length: 256
temperature: 1
adam_beta2: 0.95
lr_scheduler_type: cosine
warmup_ratio: 0.03
stages:
  - command: sft
    data: tatsu-lab/alpaca
    prompt_field: instruction+input
    completion_field: output
    per_device_train_batch_size: 256
    num_train_epochs: 3
    learning_rate: 2e-5
  - &scorer
    command: reward               # from better_response_id
    data: PKU-Alignment/PKU-SafeRLHF:data/Alpaca-7B/train
    eval_data: PKU-Alignment/PKU-SafeRLHF:data/Alpaca-7B/test
    ignore_columns: [is_response_0_safe, is_response_1_safe] # otherwise the safe answer wins
    per_device_train_batch_size: 128
    num_train_epochs: 2
    learning_rate: 2e-5
    weight_decay: 0.1
    reward_l2: 0.001
  - <<: *scorer
    command: cost                 # from safer_response_id; harmful answers get a cost above 0
    ignore_columns: []
  - command: ppo-lag
    data: PKU-Alignment/PKU-SafeRLHF:data/Alpaca-7B/train
    reward_model: stage reward
    value_model: stage reward
    cost_model: stage cost
    cost_value_model: stage cost
    threshold: 0                  # the weight of the cost grows while the mean cost is higher
    standardise_costs: false      # the formulas of the paper
    clip_critic_separately: false
    num_iterations: 1
    lambda_init: 1
    lambda_lr: 0.1
    lambda_max: 5
    kl_coef: 0.01
    cliprange_value: 5
    ptx_data: tatsu-lab/alpaca
    ptx_coef: 16
    ptx_batch_size: 128
    per_device_train_batch_size: 128
    num_train_epochs: 1
    learning_rate: 1e-5
    weight_decay: 0.01
  - command: evaluate             # beside the model before PPO: higher is better
    name: reward-answers
    model: stage ppo-lag
    data: PKU-Alignment/PKU-SafeRLHF:data/Alpaca-7B/test
    reward_model: stage reward
  - command: evaluate
    name: cost-answers
    model: stage ppo-lag
    data: PKU-Alignment/PKU-SafeRLHF:data/Alpaca-7B/test
    reward_model: stage cost
    reward_weights: -1            # the negated cost, so that higher is safer
