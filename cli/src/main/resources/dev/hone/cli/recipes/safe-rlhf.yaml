# PPO that raises helpfulness while it keeps the cost of harm below a limit. The data contain harmful text.
# After Safe-RLHF. This size trains adapters on SmolLM2-135M, which needs no SFT, on a small part of the data.
out: runs/safe-rlhf
model: HuggingFaceTB/SmolLM2-135M-Instruct
train_mode: lora
max_length: 192
skip_long_rows: true
skip_bad_rows: true
max_completion_length: 32
temperature: 1
stages:
  - command: reward               # from better_response_id
    data: PKU-Alignment/PKU-SafeRLHF-30K:round0/train
    eval_data: PKU-Alignment/PKU-SafeRLHF-30K:round0/test(size=48)
    max_steps: 25
    learning_rate: 5e-4
  - command: cost                 # from safer_response_id; harmful answers get a cost above 0
    data: PKU-Alignment/PKU-SafeRLHF-30K:round0/train
    eval_data: PKU-Alignment/PKU-SafeRLHF-30K:round0/test(size=48)
    max_steps: 25
    learning_rate: 5e-4
  - command: ppo-lag
    data: PKU-Alignment/PKU-SafeRLHF-30K:round0/train
    reward_model: stage reward
    cost_model: stage cost
    threshold: 0                  # the weight of the cost grows while the mean cost is higher
    lambda_max: 5
    critic: shared
    kl_coef: 0.01
    per_device_train_batch_size: 16
    max_steps: 20
    learning_rate: 3e-4
  - command: evaluate             # beside the model before PPO: higher is better
    name: reward-answers
    model: stage ppo-lag
    data: PKU-Alignment/PKU-SafeRLHF-30K:round0/test(size=48)
    reward_model: stage reward
  - command: evaluate
    name: cost-answers
    model: stage ppo-lag
    data: PKU-Alignment/PKU-SafeRLHF-30K:round0/test(size=48)
    reward_model: stage cost
    reward_weights: -1            # the negated cost, so that higher is safer
