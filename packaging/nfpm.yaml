# The deb and rpm packages. dist.sh runs nfpm in the directory of one target's archive.
name: kstate
version: ${RELEASE}
arch: ${ARCH}
platform: linux
section: admin
maintainer: The kstate project
license: Apache-2.0
description: |
  A terminal dashboard and debugger for ZooKeeper-based Kafka clusters
  kstate shows in a terminal what Kafka's controller does, lets you step through it,
  and explains why a topic, a partition or a broker is stuck.
rpm:
  buildhost: localhost # otherwise the package names the machine that built it
contents:
  - { src: kstate, dst: /usr/bin/kstate }
  - { src: man/*.1.gz, dst: /usr/share/man/man1/ }
  - { src: completions/kstate.bash, dst: /usr/share/bash-completion/completions/kstate }
  - { src: completions/kstate.fish, dst: /usr/share/fish/vendor_completions.d/kstate.fish }
  - { src: completions/_kstate, dst: /usr/share/zsh/vendor-completions/_kstate, packager: deb }
  - { src: completions/_kstate, dst: /usr/share/zsh/site-functions/_kstate, packager: rpm }
  - { src: monitoring/kstate-alerts.yml, dst: /usr/share/kstate/kstate-alerts.yml }
  - { src: monitoring/kstate-metrics, dst: /usr/libexec/kstate/kstate-metrics }
  - { src: monitoring/kstate-metrics.env, dst: /etc/default/kstate-metrics, type: config|noreplace }
  - { src: monitoring/kstate-metrics.service, dst: /usr/lib/systemd/system/kstate-metrics.service }
  - { src: monitoring/kstate-metrics.timer, dst: /usr/lib/systemd/system/kstate-metrics.timer }
  - { dst: /usr/share/doc/kstate, type: dir }
  - { src: docs, dst: /usr/share/doc/kstate/docs, type: tree }
  - { src: "*.md", dst: /usr/share/doc/kstate/ }
  - { src: THIRD_PARTY_LICENSES, dst: /usr/share/doc/kstate/THIRD_PARTY_LICENSES }
  - { src: NOTICE, dst: /usr/share/doc/kstate/NOTICE }
  - { src: LICENSE, dst: /usr/share/doc/kstate/LICENSE }
  - { src: LICENSE, dst: /usr/share/doc/kstate/copyright, packager: deb }
