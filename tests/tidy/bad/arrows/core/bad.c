#include "core/driver/words.h"
#include "plan.h"
