# Defaults of methods where they differ from those of the settings' records: keys by the names of methods. They are those
# of TRL 1.20, and for bco, ppo, prm, xpo and nash-md of the last release that had them. Rewards of TRL's other trainers are
# learned as GRPO's, and models that score as RewardTrainer's.

dpo cpo simpo cpo-simpo orpo kto tpo: {learning_rate: 1e-6}
bco: {learning_rate: 5e-7}
reward reward-tokens reward-ranked reward-regression reward-bins cost: {learning_rate: 1e-4}
prm: {learning_rate: 1e-5}
grpo gmpo target-po flowrl a2po rloo reinforce reinforce++ a2c trpo: {learning_rate: 1e-6, max_completion_length: 512}
sdpo: {learning_rate: 5e-5}
ppo ppo-lag nlpo: {learning_rate: 3e-6, max_completion_length: 512, num_iterations: 4, temperature: 0.7}
online-dpo xpo nash-md: {learning_rate: 5e-7, max_completion_length: 64}
opd: {learning_rate: 1e-6, max_new_tokens: 512}
minillm: {learning_rate: 1e-6}
gold: {learning_rate: 1e-7}
sdft: {learning_rate: 5e-5, max_new_tokens: 256}

# The following defaults are not TRL's. Stored runs keep those of the records. MethodDefaults.applies has the conditions.

ppo-lag: {standardise_costs: true}
trpo: {line_search_max_iter: 30} # 10 tries shorten a step only sevenfold
ppo ppo-lag nlpo a2c trpo flowrl:
  critic_init: auto
  clip_critic_separately: true
  critic_learning_rate: 1e-5 # unless learning_rate is set
  value_head_init: zero # with a shared critic
ppo ppo-lag nlpo a2c trpo grpo gmpo sdpo target-po flowrl a2po rloo reinforce reinforce++ raft rft online-dpo xpo nash-md:
  kl_samples: 8
  adam_beta1: 0.5 # in short runs
