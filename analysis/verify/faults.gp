# What each kind of fault would cost at each moment of the run, with time to the right. On top, a lane for
# each node shows its turn. Below, a row for each kind of fault shows the worst harm of a single fault
# that begins at that moment: the worse, the taller the bar. Numbers mark the cases of the list.
#
# Called with the directory of settings.gp (size, labels, legend) and data.txt: a box a line, in the order
# of drawing, as left, right, top, bottom and colour. x is time, y is pixels from the top of the picture.

dir = ARG1
load dir.'/settings.gp'
plot_name = 'faults'
load dir.'/terminal.gp'

set lmargin at screen 1.0 * plot_left / width
set rmargin at screen 1.0 * plot_right / width
set tmargin at screen 1 - 1.0 * plot_top / height
set bmargin at screen 1 - 1.0 * plot_bottom / height
set xrange [0:x_end]
set yrange [plot_bottom:plot_top]
set xtics nomirror out scale 0.6 textcolor rgb '#333333'
set xlabel x_text offset 0,0.4 textcolor rgb '#333333'
set grid xtics noytics linetype 1 linewidth 0.5 linecolor rgb '#d0d0d0'
unset ytics
unset key
set border 1 linecolor rgb '#808080'

plot dir.'/data.txt' using 1:3:1:2:3:4:5 with boxxyerror fillstyle solid noborder linecolor rgb variable, NaN
