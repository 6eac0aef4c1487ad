// Which applications and types a program hosts, for code that works with or without another application.
//
// - `app_choice_of`, `find_domain_of`
// - `linkable`: refers to events by name
#pragma once

#include "sagas/engine/apps/app_choice.hpp"
#include "sagas/engine/linking/link_domains.hpp"
