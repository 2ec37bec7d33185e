static void rewrite(struct sim_world *w, struct node *node)
{
    struct step *step = &node->step;
    shift(&node->since);
    shift(&node->held.stamp);
    shift(&step->limit);
    shift(&ops(w)[0].lost_at); /* not node->lost_at */
    shift(&seen_at(w)[0]);
}
