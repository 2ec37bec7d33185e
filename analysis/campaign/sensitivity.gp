# How far each factor moves the 90th percentile of the duration.
#
# Called with the directory of settings.gp (rows, label_width, note_width, tics, plot_title) and
# data.txt, a CSV: row,cells,never,p90,chance,factor,level.

dir = ARG1
load dir.'/settings.gp'
height = 160 + 30 * rows
plot_name = 'sensitivity'
width = 520 + 8 * (label_width + note_width)
width = width < 1000 ? 1000 : width
load dir.'/terminal.gp'
set datafile separator ','
stats dir.'/data.txt' every ::1 using (valid(4) ? $4 : 0) nooutput name 'length'
stats dir.'/data.txt' every ::1 using ($2 > 0 && !valid(4) ? 1 : 0) nooutput name 'never'
x_never = length_max > 0 ? 1.15 * length_max : 1
set title plot_title
set yrange [rows - 0.4:-0.6]
set y2range [rows - 0.4:-0.6]
set xrange [0:1.06 * x_never]
set xlabel 'Duration, 90th percentile (minutes)' textcolor rgb '#333333'
set grid xtics linetype 1 linewidth 0.5 linecolor rgb '#d0d0d0'
set border 1 linecolor rgb '#808080'
set tics nomirror scale 0 textcolor rgb '#333333'
set key below center horizontal
set bmargin 5.5
set lmargin 3 + 0.95 * label_width
set rmargin 3 + 0.95 * note_width

plot for [r = 0:rows - 1] dir.'/data.txt' every ::1 \
         using ($1 == r && $2 > 0 ? (valid(4) ? $4 : x_never) : NaN):1 with lines linewidth 3 \
         linecolor rgb '#c9d6e6' title '', \
     '' every ::1 using 4:1 with points pointtype 7 pointsize 0.9 linecolor rgb '#1f4e8c' title '', \
     '' every ::1 using ($2 > 0 && !valid(4) ? x_never : NaN):1 with points pointtype 2 linewidth 2 \
         linecolor rgb '#8c2f1f' title (never_max > 0 ? 'off the scale: over 10 % aborted' : '')
