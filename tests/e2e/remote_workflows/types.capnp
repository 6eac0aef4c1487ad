@0xd5a3c1f0e8b74926;

struct Trial { name @0 :Text; text @1 :Text; }
