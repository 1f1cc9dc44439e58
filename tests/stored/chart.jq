# SPDX-License-Identifier: GPL-2.0
# Takes all objects of a rendered chart, and prints what the chart's values decide in them.

def has_kind($kind): any(.[]; .kind == $kind);
def line($name; value): "\($name) \([value] | tojson)";

line("makes a key"; has_kind("Secret")),
line("has policies"; has_kind("ValidatingAdmissionPolicy")),
(.[] | select(.kind == "DaemonSet") | .spec |
  line("updateStrategy"; .updateStrategy),
  (.template.metadata |
    line("labels"; .labels),
    line("annotations"; .annotations | del(."hb/conf")),
    (.annotations."hb/conf" | rtrimstr("\n"))),
  (.template.spec |
    line("imagePullSecrets"; .imagePullSecrets),
    line("nodeSelector"; .nodeSelector),
    line("tolerations"; .tolerations),
    line("affinity"; .affinity),
    line("priorityClassName"; .priorityClassName),
    line("keys"; .volumes[].projected.sources[]?.secret // empty),
    ((.initContainers + .containers)[] |
      line(.name; .image, .imagePullPolicy, .resources, .ports,
        (.env[] | select(.name | startswith("KUBERNETES_")))))))
