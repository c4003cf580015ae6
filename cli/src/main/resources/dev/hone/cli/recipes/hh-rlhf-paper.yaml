# The three stages of RLHF on Anthropic's dialogues, with RAFT and PPO as alternatives for the last one.
# SFT, reward model and RAFT have the settings of LMFlow's scripts. LMFlow has no PPO; this one has TRL's settings.
# LMFlow trains on all four parts of the data set; this file names two of them.
out: runs/hh-rlhf-paper
model: huggyllama/llama-7b
devices: 8                        # A100 with 40 GB
sharding: zero3
chat_template: chatml             # the base model has none
max_length: 512
skip_long_rows: true
skip_bad_rows: true
max_completion_length: 128
num_train_epochs: 1
stages:
  - command: sft                  # on the preferred dialogues
    data: &train
      - Anthropic/hh-rlhf:helpful-base/train
      - Anthropic/hh-rlhf:helpful-rejection-sampled/train
    dataset_text_field: chosen
    per_device_train_batch_size: 32
    learning_rate: 2e-5
  - command: reward
    data: *train
    eval_data: Anthropic/hh-rlhf:helpful-base/test
    eval_steps: 400
    per_device_train_batch_size: 32
    learning_rate: 3e-5
  - command: raft                 # imitate the best of eight answers
    model: stage sft
    data: *train
    reward_model: stage reward
    num_generations: 8
    acceptance_ratio: 0.125
    shortest_limit: 96
    temperature: 0.85
    per_device_train_batch_size: 256
    num_mini_batches: 4           # 1,024 answers in a round
    num_iterations: 4             # passes over the best ones
    max_steps: 320                # 20 rounds
    learning_rate: 2e-5
    lr_scheduler_type: constant
  - command: ppo
    model: stage sft
    data: *train
    reward_model: stage reward
    critic: shared
    value_head_init: normal
    clip_critic_separately: false
    temperature: 1
    per_device_train_batch_size: 32
    num_mini_batches: 4
    num_ppo_epochs: 4
    max_steps: 2560               # as many answers as RAFT
    learning_rate: 1.41e-5
    kl_coef: 0.2
    kl_target: 6
  - command: evaluate             # each beside the model after SFT
    name: raft-answers
    model: stage raft
    data: Anthropic/hh-rlhf:helpful-base/test
    reward_model: stage reward
  - command: evaluate
    name: ppo-answers
    model: stage ppo
    data: Anthropic/hh-rlhf:helpful-base/test
    reward_model: stage reward
