# SPDX-License-Identifier: GPL-2.0
apiVersion: v2
name: hb
description: Take the pods of a dead node out of their Services as soon as its heartbeats stop
type: application
# Of the chart. The value `image` chooses the version of hb.
version: 1.1.1
kubeVersion: ">=1.30.0-0"
