export const purse = "M17 8V5H6a2 2 0 0 0-2 2v10a2 2 0 0 0 2 2h14V8H5M15.5 13.5h1";
export const viewfinder = "M4 8V4h4M16 4h4v4M20 16v4h-4M8 20H4v-4M7.5 12h9";
export const outward = "M7 17L17 7M9 7h8v8";
export const inward = "M17 7L7 17M15 17H7V9";
export const slip = "M6 3.5h12v17l-3-2-3 2-3-2-3 2zM9.5 8.5h5M9.5 12.5h5";
export const clock = "M12 20.5a8.5 8.5 0 1 0 0-17 8.5 8.5 0 0 0 0 17zM12 7.5V12l3 2";
export const query = "M8.5 9a3.5 3.5 0 1 1 5.2 3c-1.1.7-1.7 1.3-1.7 2.5M12 18.5v.1";
export const minus = "M5 12h14";
