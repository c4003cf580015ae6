site_name: Hone
site_description: Fine-tuning of language models on the JVM
docs_dir: ../../docs
site_dir: target/site
hooks: [pages.py]
use_directory_urls: false
theme:
  name: material
  font: false
  features: [navigation.sections, navigation.top, search.highlight, content.code.copy]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, primary: indigo}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, primary: indigo}
markdown_extensions: [tables, fenced_code, toc: {permalink: true}, pymdownx.highlight, pymdownx.superfences]
plugins: [search]
validation:
  nav: {omitted_files: warn, not_found: warn}
  links: {not_found: warn, anchors: warn, unrecognized_links: warn}
nav:
  - Home: index.md
  - All pages: contents.md
  - Start:
      - Start: start.md
      - 快速上手: zh-CN/first-steps.md
  - Train:
      - RLHF: rlhf.md
      - Guidelines: guidelines.md
      - Training: training.md
      - Rewards: rewards.md
      - Data and models: data.md
      - Ratings and feedback: feedback.md
  - Judge:
      - The verdict: verdict.md
      - Evaluation: evaluation.md
  - Use:
      - Java: java.md
      - Shipping: shipping.md
      - Security: security.md
  - Move:
      - GPUs: gpu.md
      - From other tools: migration.md
  - Measurements:
      - Results: results.md
      - Performance: performance.md
  - Reference:
      - Commands: commands.md
      - Methods: objectives/README.md
      - Settings of training: settings.md
      - Settings of rewards: reward-settings.md
      - Settings of evaluate: settings-evaluate.md
      - Settings of benchmark: settings-benchmark.md
      - Settings of serve: settings-serve.md
      - Routes: routes.md
      - Checks of a verdict: verdict-checks.md
      - Thresholds: thresholds.md
      - Model families: families.md
      - Limits of input: limits.md
  - The code:
      - Contributing: contributing.md
      - Java API: api/index.html
not_in_nav: |
  /objectives/*.md
  /source/**
