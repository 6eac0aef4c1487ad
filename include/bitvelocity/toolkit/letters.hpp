// Notifications by email, SMS and push.
//
// - the contract `notifications::letter`
// - `letter_for`
// - `settings_in`: the configured sender and links
#pragma once

#include "protocols/notifications/domain/contracts/letter.hpp"
#include "protocols/notifications/domain/notifications.hpp"
#include "protocols/notifications/domain/rules/letter_settings.hpp"
