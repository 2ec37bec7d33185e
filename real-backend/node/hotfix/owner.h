/* The check of hotfixes' owners. */
#include "real-backend/node/base/owner.h"

#define hotfix_check_owner node_check_owner
