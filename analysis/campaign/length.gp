# The median and the 90th percentile of the duration in each cell, with their confidence intervals.
#
# Called with the directory of settings.gp (rows, of_rows, label_width, ytics, plot_title) and
# data.txt, a CSV: row,policy,runs,p50 (value,low,high),p90 (value,low,high),...

dir = ARG1
load dir.'/settings.gp'
height = 150 + 22 * rows
plot_name = 'length'
width = 1000
load dir.'/terminal.gp'
set datafile separator ','
stats dir.'/data.txt' every ::1::rows \
      using (valid(9) ? $9 : valid(7) ? $7 : valid(6) ? $6 : valid(4) ? $4 : 0) nooutput name 'length'
stats dir.'/data.txt' every ::1::rows using (valid(7) ? 0 : 1) nooutput name 'never'
last = length_max > 0 ? 1.05 * length_max : 1
right = (never_max > 0 ? 1.4 : 1) * last
set title plot_title.(rows < of_rows ? sprintf(', first %d of %d cells', rows, of_rows) : '')
set yrange [rows - 0.4:-0.6]
set xrange [0:right]
set xlabel 'Duration (minutes)' textcolor rgb '#333333'
set grid xtics linetype 1 linewidth 0.5 linecolor rgb '#d0d0d0'
set border 1 linecolor rgb '#808080'
set tics nomirror scale 0 textcolor rgb '#333333'
set key below center horizontal
set bmargin 5.5
set lmargin 3 + 0.95 * label_width
array colours[2] = ['#1f4e8c', '#8c2f1f']
array titles[2] = ['Median', '90th percentile']

plot dir.'/data.txt' every ::1::rows using 4:1:($7 - $4):(0) with vectors nohead \
         linewidth 5 linecolor rgb '#c9d6e6' title '', \
     for [q = 1:2] '' every ::1::rows \
         using (valid(3 * q + 3) || $3 == 1 ? NaN : column(3 * q + 1)):1:(last - column(3 * q + 1)):(0) \
         with vectors head filled size screen 0.008,20 fixed linecolor rgb colours[q] title '', \
     for [q = 1:2] '' every ::1::rows using (x = column(3 * q + 1)):1: \
         (valid(3 * q + 2) ? column(3 * q + 2) : x):(valid(3 * q + 3) ? column(3 * q + 3) : x) \
         with xerrorbars pointtype 9 - 2 * q pointsize 0.6 linewidth 1.4 \
         linecolor rgb colours[q] title titles[q], \
     '' every ::1::rows using (right):1: \
         (valid(7) ? '' : valid(4) ? 'over 10 % aborted' : 'over 50 % aborted') with labels right \
         textcolor rgb '#8c2f1f' title ''
