# A typical run against the clock, with time to the right. A lane for each node shows when it is out of
# service, and a lane for each interrupted service shows when it is down. The top lane is the maintenance
# window, if there is one.
#
# Called with the directory of settings.gp (size, tics, labels, legend) and data.txt: a box a line, as left,
# right, top, bottom and colour. x is seconds, y is lanes from the top.

dir = ARG1
load dir.'/settings.gp'
load dir.'/terminal.gp'

set lmargin at screen 1.0 * plot_left / width
set rmargin at screen 1 - 24.0 / width
set tmargin at screen 1 - 1.0 * plot_top / height
set bmargin at screen 1 - 1.0 * plot_bottom / height
set xrange [0:x_end]
set yrange [lanes:0]
set grid xtics noytics linetype 1 linewidth 0.5 linecolor rgb '#d0d0d0'
unset ytics
unset key
set border 1 linecolor rgb '#808080'

plot dir.'/data.txt' using 1:3:1:2:3:4:5 with boxxyerror fillstyle solid noborder linecolor rgb variable, NaN
