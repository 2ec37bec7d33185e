# The 90th percentile of the duration, for each policy at each point of the design.
#
# The colour scale begins at 0, so a small difference looks small. Called with the directory of
# settings.gp (rows, of_rows, policies, label_width, column_width, tics, plot_title) and data.txt, a
# CSV: point,policy,p90.

dir = ARG1
load dir.'/settings.gp'
width = 60 + 8 * label_width + policies * (30 + 8 * column_width)
width = width < 1000 ? 1000 : width
height = 100 + 26 * rows
plot_name = 'heat'
load dir.'/terminal.gp'
set datafile separator ','
set title plot_title.(rows < of_rows ? sprintf(', first %d of %d points', rows, of_rows) : '')
set xrange [-0.5:policies - 0.5]
set yrange [rows - 0.5:-0.5]
set cbrange [0:*]
set palette defined (0 '#ffffff', 1 '#7f9cc0')
set border 0
set tics nomirror scale 0 textcolor rgb '#333333'
unset key
unset colorbox
set lmargin 3 + 0.95 * label_width
set style fill solid 1 border rgb '#ffffff'

plot dir.'/data.txt' every ::1::rows * policies using 2:1:(0.5):(0.5):3 with boxxyerror linecolor palette, \
     '' every ::1::rows * policies using 2:1:(valid(3) ? sprintf('%.0f', $3) : '') with labels, \
     '' every ::1::rows * policies using 2:1:(valid(3) ? '' : 'aborts') with labels textcolor rgb '#8c2f1f'
