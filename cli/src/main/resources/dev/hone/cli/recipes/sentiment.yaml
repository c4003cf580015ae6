# GPT-2 learns to continue the first words of film reviews in a positive way.
# After TRL's gpt2-sentiment notebook. This size trains an adapter on distilgpt2.
out: runs/sentiment
model: distilbert/distilgpt2
chat_template: none
dataset_text_field: text
prompt_tokens: 5                  # the prompt is the beginning of a review
max_completion_length: 16
temperature: 1
reward_model: distilbert/distilbert-base-uncased-finetuned-sst-2-english
reward_label: POSITIVE            # the reward is the logit of this label
stages:
  - command: ppo
    data: stanfordnlp/imdb:plain_text/train
    min_new_tokens: 16
    train_mode: lora
    per_device_train_batch_size: 16
    num_iterations: 1             # each step has new completions
    max_steps: 32
    learning_rate: 1.2e-3
    critic_learning_rate: 1.5e-3  # the critic is a second adapter
    head_learning_rate: 3e-4      # its head reads GPT-2's large hidden states
    adam_beta1: 0.5               # less momentum, so that the last batches of a short run count
    lr_scheduler_type: warmup_stable_decay
    lr_scheduler_kwargs: {num_decay_steps: 0.625} # a share of the steps
    kl_coef: 0.12                 # lower values give more reward and stranger text
    logging_steps: 2
  - command: evaluate             # beside the model before training
    data: stanfordnlp/imdb:plain_text/test(size=128)
    diversity: true
