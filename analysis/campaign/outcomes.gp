# The share of each outcome in each cell.
#
# Called with the directory of settings.gp (rows, of_rows, label_width, ytics, plot_title) and
# data.txt, a CSV whose columns 13 to 18 are the shares.

dir = ARG1
load dir.'/settings.gp'
height = 150 + 22 * rows
plot_name = 'outcomes'
width = 1000
load dir.'/terminal.gp'
set datafile separator ','
array colours[6] = ['#bfe0c6', '#e8c66a', '#b5452f', '#6d6d8f', '#9aa0a6', '#222222']
array titles[6] = ['Succeeded', 'Partially failed', 'Failed', 'Canceled', 'Refused', 'Never ended']
do for [o = 1:6] {
    stats dir.'/data.txt' every ::1::rows using 12 + o nooutput name 'share'
    if (share_max == 0) { titles[o] = '' }
}
set title plot_title.(rows < of_rows ? sprintf(', first %d of %d cells', rows, of_rows) : '')
set yrange [rows - 0.4:-0.6]
set xrange [0:100]
set xlabel 'Runs (%)' textcolor rgb '#333333'
set border 1 linecolor rgb '#808080'
set tics nomirror scale 0 textcolor rgb '#333333'
set key below center horizontal samplen 2
set bmargin 5.5
set lmargin 3 + 0.95 * label_width
set style fill solid 1 noborder
up_to(o) = 100 * (sum [k = 1:o] column(12 + k))

plot for [o = 1:6] dir.'/data.txt' every ::1::rows \
         using (0):1:(up_to(o - 1)):(up_to(o)):($1 - 0.38):($1 + 0.38) with boxxyerror \
         linecolor rgb colours[o] title titles[o]
