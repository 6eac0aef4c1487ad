export const deviceAddress = (id: string): string => `/devices/fleet/${encodeURIComponent(id)}`;
export const groupAddress = (id: string): string => `/devices?group=${encodeURIComponent(id)}`;
export const ruleAddress = (id: string): string => `/devices/rules/${encodeURIComponent(id)}`;

/** For the IDs of devices and groups. URLs cannot have a segment that consists of dots. */
export const idPattern = "[A-Za-z0-9][A-Za-z0-9._:~@\\-]*", idHint = "Letters, digits and . _ : - It cannot be changed later.";
