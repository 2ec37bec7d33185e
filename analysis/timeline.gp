# What each node of the cluster did from the start of the run to its end: a lane for each node, time
# to the right. A thin line is waiting, a low bar is work on a node in service, a tall bar is a node out of
# service. Marks show what failed and what came back. Below the nodes is a lane for each service that was
# down or without its spare copy.
#
# What holds a node back is hatched, and a node that is down an empty frame, so that waiting never looks
# like work. Called with the directory of settings.gp (lanes, labels, legend, colours) and data.txt
# (blocks of numbers: bands, solid bars, hatched bars, marks).

dir = ARG1
load dir.'/settings.gp'
plot_name = 'timeline'
load dir.'/terminal.gp'

set lmargin at screen plot_left
set rmargin at screen plot_right
set tmargin at screen plot_top
set bmargin at screen plot_bottom
set xrange [0:x_end]
set yrange [lanes:0]
set xtics nomirror out scale 0.6 textcolor rgb '#333333'
set xlabel x_text offset 0,0.4 textcolor rgb '#333333'
set grid xtics noytics linetype 1 linewidth 0.5 linecolor rgb '#d0d0d0'
unset ytics
unset key
set border 1 linecolor rgb '#808080'

# An empty list is still looked into once, while the loop over it is read.
colour(list,i) = i <= words(list) ? word(list,i) : 'black'
number(list,i) = i <= words(list) ? 0+word(list,i) : 0

plot for [i=1:words(band_colours)] dir.'/data.txt' index (band_first+i-1) \
         using 1:(0):1:2:(0):(lanes) with boxxyerror \
         fillstyle solid noborder linecolor rgb colour(band_colours,i), \
     for [i=1:words(solid_colours)] dir.'/data.txt' index (solid_first+i-1) \
         using 1:3:1:2:3:4 with boxxyerror linewidth 0.6 \
         fillstyle solid border linecolor rgb '#404040' fillcolor rgb colour(solid_colours,i), \
     for [i=1:words(hatch_colours)] dir.'/data.txt' index (hatch_first+i-1) \
         using 1:3:1:2:3:4 with boxxyerror linewidth 0.8 \
         fillstyle pattern (number(hatch_forms,i)) border linecolor rgb colour(hatch_colours,i) \
         fillcolor rgb colour(hatch_colours,i), \
     for [i=1:words(mark_colours)] dir.'/data.txt' index (mark_first+i-1) \
         using 1:2:(0):($3-$2) with vectors nohead linewidth 1 linecolor rgb colour(mark_colours,i), \
     for [i=1:words(mark_colours)] dir.'/data.txt' index (mark_first+i-1) \
         using 1:2 with points pointtype (number(mark_forms,i)) pointsize mark_size \
         linewidth 1.4 linecolor rgb colour(mark_colours,i), \
     NaN
