#include "core/driver/words.h"
#include "scenarios/format/scenario.h"
