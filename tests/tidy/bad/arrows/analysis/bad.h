#include "core/driver/words.h"
#include "sim/world/world.h"
