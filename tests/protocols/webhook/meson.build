# ../connector builds these tests into its own program, which uses this contract too.
note_contract = custom_target('note.capnp', input: 'note.capnp', kwargs: contract)
