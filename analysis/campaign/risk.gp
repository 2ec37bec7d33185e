# The duration and the risk of each policy. A line joins the best trade-offs.
#
# Called with the directory of settings.gp (rows, names, filled, label_width, cases, risk_name,
# plot_title) and data.txt, a CSV: kind (policy, cell or front),index,p90,risk,policy,low,high.

dir = ARG1
load dir.'/settings.gp'
plot_name = 'risk'
width = label_width > 40 ? 680 + 8 * label_width : 1000
height = rows > 15 ? 120 + 22 * rows : 450
load dir.'/terminal.gp'
set datafile separator ','
stats dir.'/data.txt' every ::1 using (valid(3) ? $3 : 0) nooutput name 'length'
stats dir.'/data.txt' every ::1 using (valid(3) ? 0 : 1) nooutput name 'never'
stats dir.'/data.txt' every ::1 using (strcol(1) eq 'front' ? 1 : 0) nooutput name 'front'
x_never = length_max > 0 ? 1.12 * length_max : 1
set title plot_title.(rows < of_rows ? sprintf(', first %d of %d policies', rows, of_rows) : '') offset 0,0.6
if (never_max > 0) {
    set label 'over 10 % aborted' at x_never, graph 1.03 right offset 2,0 textcolor rgb '#8c2f1f'
    set arrow from x_never, graph 0 to x_never, graph 1 nohead dashtype (2,4) linecolor rgb '#8c2f1f'
}
set xlabel 'Duration, 90th percentile (minutes)' textcolor rgb '#333333'
set ylabel 'Runs in which '.risk_name.' (%)' textcolor rgb '#333333'
set xrange [0:1.06 * x_never]
set yrange [0:*]
set grid linetype 1 linewidth 0.5 linecolor rgb '#d0d0d0'
set border 3 linecolor rgb '#808080'
set tics nomirror textcolor rgb '#333333'
set key right outside Left reverse spacing 1.3
set offsets 0, 0, graph 0.08, 0
array colours[9] = [0x1f4e8c, 0xb5452f, 0x2e7d4f, 0x8a6d1d, 0x6d4a8f, 0x444444, 0x1c8a99, 0xc2569b, 0x7a9a01]
x(kind, p) = strcol(1) eq kind && (p < 0 || $2 == p) ? (valid(3) ? $3 : x_never) : NaN

plot dir.'/data.txt' every ::1 using (x('front', -1)):($4 * 100) with lines \
         linewidth 2 dashtype (6,4) linecolor rgb '#808080' \
         title (front_sum > 1 ? 'best trade-offs' : ''), \
     '' every ::1 using (x('policy', -1)):($6 * 100):(0):(($7 - $6) * 100) with vectors nohead \
         linecolor rgb '#9aa0a6' title '', \
     for [p = 0:rows - 1] '' every ::1 using (cases > 1 ? x('cell', p) : NaN):($4 * 100) \
         with points pointtype 7 pointsize 0.35 linecolor rgb colours[p % 9 + 1] title '', \
     for [p = 0:rows - 1] '' every ::1 using (x('policy', p)):($4 * 100) with points linewidth 2 \
         pointtype 4 + p % 5 * 2 + filled[p + 1] pointsize 1.2 linecolor rgb colours[p % 9 + 1] \
         title names[p + 1].(rows == 1 ? ', average' : '')
