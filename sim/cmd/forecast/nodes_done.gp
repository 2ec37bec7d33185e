# The number of nodes that are updated, from the start of a typical run to its end. A dashed line marks
# the end of the maintenance window, if there is one.
#
# Called with the directory of settings.gp and data.txt, whose rows are a time and a number of nodes.

dir = ARG1
load dir.'/settings.gp'
plot_name = 'nodes_done'
width = 900
height = 300
load dir.'/terminal.gp'

set xrange [0:x_end]
set yrange [0:nodes * 1.05]
set xtics 0,x_step nomirror out scale 0.6 textcolor rgb '#333333'
set ytics nomirror out scale 0.6 textcolor rgb '#333333'
set xlabel x_text textcolor rgb '#333333'
set ylabel 'nodes updated' textcolor rgb '#333333'
set grid xtics ytics linetype 1 linewidth 0.5 linecolor rgb '#d0d0d0'
set border 3 linecolor rgb '#808080'
unset key
if (closes > 0) {
    set arrow from closes, graph 0 to closes, graph 1 nohead linewidth 2 dashtype (8,4) linecolor rgb '#b91c1c'
    set label 'window closes' at closes, graph 0.08 right offset -0.5,0 textcolor rgb '#b91c1c'
}
plot dir.'/data.txt' using 1:2 with steps linewidth 2.2 linecolor rgb '#14532d'
