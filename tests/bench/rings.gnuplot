# SPDX-License-Identifier: GPL-2.0
#
# Draws Documentation/rings.svg from the medians of `tests/run serf`:
#   gnuplot tests/bench/rings.gnuplot | sed '1c<!-- SPDX-License-Identifier: GPL-2.0 -->'

# nodes; seconds until confirmed, known to all, known to serf; bytes of hb and of serf
$measured << END
10  1.01 1.32  5.79 3751 372
30  0.96 1.45  7.90 3745 407
100 0.94 1.52 10.06 3745 329
END
# A full mesh needs only the detection time. Each of its peers costs as much as an observer.
mesh(n) = 3745 / 8.0 * (n - 1)

set terminal svg size 900,400 font "sans,14" background "white"
set multiplot layout 1,2
set logscale x
set xrange [9:110]
set xtics (10, 30, 100)
set xlabel "nodes"
set grid
set key top left Left reverse
set style data linespoints
set style line 1 lw 2 pt 7 lc "#0072b2"
set style line 2 lw 2 pt 5 lc "#d55e00"
set style line 3 lw 2 dt 2 lc "#555555"

set title "Seconds until all nodes know of a death"
plot [][0:14] $measured using 1:4 ls 2 title "serf alone", \
	"" using 1:3 ls 1 title "ring of 8 with serf", 0.9 ls 3 title "full mesh, calculated"
set title "Bytes per node and second"
set logscale y
plot [][100:300000] $measured using 1:6 ls 2 title "serf alone", \
	"" using 1:($5 + $6) ls 1 title "ring of 8 with serf", \
	mesh(x) ls 3 title "full mesh, calculated"
unset multiplot
