#pragma once

// BV_IF_NAME(function) is the function if -Dapps includes the application NAME, and otherwise a null pointer. The lists
// of benchmarks and subcommands use it for functions that are compiled only with that application.

#ifdef BV_WITH_SHOP
#define BV_IF_SHOP(function) function
#else
#define BV_IF_SHOP(function) nullptr
#endif

#ifdef BV_WITH_WALLET
#define BV_IF_WALLET(function) function
#else
#define BV_IF_WALLET(function) nullptr
#endif

#ifdef BV_WITH_CHAT
#define BV_IF_CHAT(function) function
#else
#define BV_IF_CHAT(function) nullptr
#endif

#ifdef BV_WITH_FEED
#define BV_IF_FEED(function) function
#else
#define BV_IF_FEED(function) nullptr
#endif

#ifdef BV_WITH_DEVICES
#define BV_IF_DEVICES(function) function
#else
#define BV_IF_DEVICES(function) nullptr
#endif
