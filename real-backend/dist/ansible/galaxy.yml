---
namespace: caucus
name: fleet
version: 1.1.0
description: Rolling updates of many Pacemaker clusters with Caucus, ring by ring
readme: README.txt
repository: ""
authors:
  - The authors of Caucus
license:
  - GPL-3.0-or-later
tags:
  - infrastructure
  - linux
