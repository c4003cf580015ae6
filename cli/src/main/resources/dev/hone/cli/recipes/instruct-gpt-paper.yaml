# InstructGPT's three stages: demonstrations, a reward model from rankings, PPO with pre-training data.
# The settings follow arXiv 2203.02155, appendix C. Its models and data are not public. LLaMA 7B, which HAI-Chat
# trains, takes the place of the 6B model; Alpaca, Open-Assistant's rankings and WikiText that of the data.
out: runs/instruct-gpt-paper
model: huggyllama/llama-7b
devices: 8                        # A100 with 80 GB
sharding: zero3
chat_template: chatml             # the base model has none
max_length: 512                   # shorter than in the paper, so that a generation fits one host
skip_long_rows: true
skip_bad_rows: true
max_completion_length: 256
temperature: 1
adam_beta2: 0.95
stages:
  - command: sft
    data: tatsu-lab/alpaca(size=13000)
    prompt_field: instruction+input
    completion_field: output
    per_device_train_batch_size: 32
    num_train_epochs: 16
    residual_dropout: 0.2
    learning_rate: 9.65e-6
    lr_scheduler_type: cosine_with_min_lr
    lr_scheduler_kwargs: {min_lr_rate: 0.1}
  - command: reward-ranked        # learns from all pairs in each ranking
    name: reward
    data: OpenAssistant/oasst1:data/train
    eval_data: OpenAssistant/oasst1:data/validation
    per_device_train_batch_size: 64
    num_train_epochs: 1
    learning_rate: 9e-6
    lr_scheduler_type: cosine_with_min_lr
    lr_scheduler_kwargs: {min_lr_rate: 0.1}
    normalise_scores: true
  - command: ppo
    data: Anthropic/hh-rlhf:helpful-base/train
    reward_model: stage reward
    value_model: stage reward     # the critic starts as the reward model
    clip_critic_separately: false
    num_iterations: 1
    kl_coef: 0.02
    ptx_data: Salesforce/wikitext:wikitext-103-raw-v1/train
    ptx_batch_size: 7             # a tenth of the rows of a step; the paper has 8 rows per answer, with weight 27.8
    per_device_train_batch_size: 64
    num_mini_batches: 8           # 512 answers in a generation
    max_steps: 4000               # 256,000 answers
    learning_rate: 9e-6
    lr_scheduler_type: constant_with_warmup
    warmup_steps: 80
  - command: evaluate             # beside the model after SFT
    data: Anthropic/hh-rlhf:helpful-base/test(size=1000)
    reward_model: stage reward
