# GPT-2 learns to continue the first words of film reviews in a positive way.
# The models, data and settings of TRL's gpt2-sentiment notebook and of its first PPO trainer.
# The notebook draws prompts of 2 to 8 tokens; here all have 5.
out: runs/sentiment-paper
model: lvwerra/gpt2-imdb
chat_template: none
dataset_text_field: text
prompt_tokens: 5                  # the prompt is the beginning of a review
max_completion_length: 16
temperature: 1
reward_model: lvwerra/distilbert-imdb
reward_label: POSITIVE            # the reward is the logit of this label
stages:
  - command: ppo
    data: stanfordnlp/imdb:plain_text/train
    shortest_limit: 4             # completions of 4 to 16 tokens
    critic: shared                # a value head on the policy, instead of a second model
    value_head_init: normal       # as in TRL; zero is the better start for GPT-2
    clip_critic_separately: false
    per_device_train_batch_size: 256
    num_ppo_epochs: 4
    num_train_epochs: 1
    learning_rate: 1.41e-5
    lr_scheduler_type: constant
    kl_coef: 0.2                  # adapts, so that the KL divergence approaches kl_target
    kl_target: 6
    kl_horizon: 10000
  - command: evaluate             # beside the model before training
    data: stanfordnlp/imdb:plain_text/test(size=1024)
    diversity: true
