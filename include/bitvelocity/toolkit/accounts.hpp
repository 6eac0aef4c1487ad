// The platform's user accounts, for reactions and read models.
//
// - the contract `identity::person`
// - the contract `identity::issuer`
// - `find_account_email`
#pragma once

#include "protocols/identity/contracts/issuer.hpp"
#include "protocols/identity/contracts/person.hpp"
#include "protocols/identity/views/directory.hpp"
