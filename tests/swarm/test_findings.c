/* Replays the minimal scenarios of earlier findings, in findings/, with all checks of the swarm. */
#include "tests/swarm/gate.h"

#include <stdlib.h>

int main(void)
{
    struct open_findings open;
    bool passes = open_findings_read(FINDINGS_FOLDER "open.txt", &open);
    series_print_heading();
    passes = passes && gate_replay_findings(&open) == 0;
    free(open.list);
    return !passes;
}
