# The 90th percentile of the duration and its confidence interval, as more runs come in.
#
# For each policy at the first point. Called with the directory of settings.gp (rows, names,
# label_width, plot_title) and data.txt, a CSV: index,policy,runs,p50 (value,low,high),p90 (likewise).

dir = ARG1
load dir.'/settings.gp'
plot_name = 'convergence'
width = label_width > 40 ? 680 + 8 * label_width : 1000
height = rows > 12 ? 100 + 22 * rows : 360
load dir.'/terminal.gp'
set datafile separator ','
stats dir.'/data.txt' every ::1 using (valid(9) ? $9 : valid(7) ? $7 : 0) nooutput name 'length'
stats dir.'/data.txt' every ::1 using 3 nooutput name 'runs'
do for [p = 1:rows] {
    stats dir.'/data.txt' every ::1 using ($1 == p - 1 && valid(7) ? 1 : 0) nooutput name 'drawn'
    if (drawn_max == 0) { names[p] = '' }
}
top = length_max > 0 ? 1.1 * length_max : 1
set title plot_title
set logscale x 2
set xlabel 'Runs' textcolor rgb '#333333'
set ylabel 'Duration, 90th percentile (minutes)' textcolor rgb '#333333'
set xrange [0.8 * runs_min:1.5 * runs_max]
set yrange [0:1.06 * top]
set grid linetype 1 linewidth 0.5 linecolor rgb '#d0d0d0'
set border 3 linecolor rgb '#808080'
set tics nomirror textcolor rgb '#333333'
set key right outside Left reverse
array colours[9] = [0x1f4e8c, 0xb5452f, 0x2e7d4f, 0x8a6d1d, 0x6d4a8f, 0x444444, 0x1c8a99, 0xc2569b, 0x7a9a01]

plot for [p = 0:rows - 1] dir.'/data.txt' every ::1 \
         using ($1 == p ? $3 * (1 + 0.08 * p / rows) : NaN):7:(valid(8) ? $8 : $7):(valid(9) ? $9 : $7) \
         with yerrorlines pointtype 5 + p % 5 * 2 pointsize 0.6 \
         linewidth 1.4 linecolor rgb colours[p % 9 + 1] title names[p + 1], \
     for [p = 0:rows - 1] '' every ::1 \
         using ($1 == p && valid(7) && !valid(9) ? $3 * (1 + 0.08 * p / rows) : NaN):7:(0):(top - $7) \
         with vectors head filled size screen 0.008,20 fixed linecolor rgb colours[p % 9 + 1] title ''
