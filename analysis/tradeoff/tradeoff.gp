# What each policy costs on either side of the trade.
#
# Called with the directory of settings.gp (rows, panels, label_width, best, present, heading, caption,
# titles, tops, marks, the y tics) and data.txt: the row, then the figure and its bounds for each panel.

dir = ARG1
plot_name = 'tradeoff'
load dir.'/settings.gp'
left = 40 + 7.5 * label_width
width = left + 320 * panels > 960 ? left + 320 * panels : 960
height = 184 + (rows > 12 ? 24 : 40) * rows
load dir.'/terminal.gp'
data = dir.'/data.txt'
panel_width = (width - left) / (1.0 * panels)

set multiplot
set label 1 heading at screen 0.015, screen 1 - 24.0 / height font 'DejaVu Sans,14' textcolor rgb '#1f2328'
set label 2 caption at screen 0.015, screen 1 - 47.0 / height textcolor rgb '#333333'
set tmargin at screen 1 - 104.0 / height
set bmargin at screen 50.0 / height
set yrange [rows - 0.5:-0.5]
set border 1 linecolor rgb '#808080'
set grid xtics linetype 1 linewidth 0.5 linecolor rgb '#d0d0d0'
set xtics nomirror textcolor rgb '#333333'
set ytics scale 0 textcolor rgb '#1f2328'
unset key
if (best >= 0) {
    set object 1 rectangle from graph 0, first best - 0.45 to graph 1, first best + 0.45 behind \
        fillcolor rgb '#dff0e4' fillstyle solid noborder
}
colour(row) = row == best ? 0x2e7d4f : 0x1f4e8c

do for [p = 1:panels] {
    set lmargin at screen (left + (p - 1) * panel_width) / width
    set rmargin at screen (left + p * panel_width - 36) / width
    set title titles[p] font 'DejaVu Sans,12' textcolor rgb '#1f2328'
    set xrange [0:tops[p]]
    step = 10 ** floor(log10(tops[p] / 2.0))
    step = (tops[p] / step > 10 ? 5 : tops[p] / step > 5 ? 2 : 1) * step
    set xtics step
    unset arrow
    if (marks[p] >= 0) {
        set arrow from first marks[p], graph 0 to first marks[p], graph 1 nohead back dashtype 2 \
            linecolor rgb '#2e7d4f'
    }
    c = 4 * p - 2
    plot data using (column(c + 1)):1:(column(c + 2) - column(c + 1)):(0):(colour($1)) \
             with vectors nohead linewidth 2 linecolor rgb variable, \
         '' using (column(c)):1:(colour($1)) with points pointtype 7 pointsize 1 linecolor rgb variable, \
         '' using ($1 == present ? column(c) : NaN):1 with points pointtype 4 pointsize 1.9 linewidth 1.5 \
             linecolor rgb '#222222', \
         '' using (valid(c + 2) ? column(c + 2) : valid(c) ? column(c) : 0):1:(strcol(c + 3)) with labels left \
             offset 1.4, 0 textcolor rgb '#333333'
    unset label
    unset ytics
}
unset multiplot
