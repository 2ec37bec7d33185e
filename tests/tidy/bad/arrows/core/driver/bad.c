#include "core/plan.h"
#include "scenarios/format/scenario.h"
