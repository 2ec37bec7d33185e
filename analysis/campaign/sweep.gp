# A panel for each of panel_titles, with a line for each of line_titles. The first columns of the data
# are: panel, line, x, the measure, and the ends of its 95 % confidence interval.

set datafile separator ','
set yrange [-0.03 * y_max:1.05 * y_max]
set border 3 linecolor rgb '#606060'
set tics out nomirror scale 0.6 textcolor rgb '#222222'
unset mxtics
set grid ytics linetype 1 linewidth 0.5 linecolor rgb '#dcdcdc'
set errorbars 0.6
set pointintervalbox 0.01 # or a white disk around each point hides short intervals

# Symbols and dashes tell the lines apart without color, and where they coincide.
array colors[9] = [0x0072b2, 0xd55e00, 0x009e73, 0xcc79a7, 0x000000, 0xe69f00, 0x56b4e9, 0x6d4a8f, 0x777777]
array symbols[9] = [6, 4, 8, 12, 2, 10, 7, 5, 9]
do for [l = 1:9] {
    set style line l linecolor rgb colors[l] linewidth 1.5 dashtype l pointtype symbols[l] pointsize point_size
}

x(p, l) = $1 == p && $2 == l && valid(4) ? $3 : NaN
y(c) = y_scale * (valid(c) ? column(c) : c == 5 && sampled ? 0 : column(4))
panels = |panel_titles|
lines = |line_titles|
left = 84.0 / width
right = 1 - 1.0 * key_width / width
bottom = 60.0 / height
top = 1 - 36.0 / height

set label 1 x_label at screen (left + right) / 2, 16.0 / height center
set label 2 y_label at screen 18.0 / width, (bottom + top) / 2 center rotate by 90
set label 3 key_title at screen right + 14.0 / width, top
set key at screen right + 8.0 / width, top - 14.0 / height top left Left reverse samplen 2 spacing 1.3
set multiplot layout rows, columns margins left, right, bottom, top spacing 24.0 / width, 66.0 / height
do for [p = 1:panels] {
    set title panel_titles[p] offset 0, -0.6
    set format y ((p - 1) % columns == 0 ? '%g' : '')
    plot for [l = 1:lines] data skip 1 using (x(p, l)):(y(4)) with lines linestyle l notitle, \
         for [l = 1:lines] data skip 1 using (x(p, l)):(y(4)):(y(5)):(y(6)) \
             with yerrorbars linestyle l linewidth 1 dashtype 1 notitle, \
         for [l = 1:lines] data skip 1 \
             using (sampled && !valid(6) ? x(p, l) : NaN):(y(4)):(0):(1.04 * y_max - y(4)) \
             with vectors head filled size screen 0.008,20 fixed linecolor rgb colors[l] notitle, \
         for [l = 1:lines] keyentry with linespoints linestyle l title line_titles[l]
    unset label
    unset key
}
unset multiplot
