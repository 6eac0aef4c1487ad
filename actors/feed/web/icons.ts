export const house = "M4 11l8-7 8 7v9h-5.5v-6h-5v6H4z";
export const heart = "M12 20C6.5 16 3.5 12.8 3.5 9.2A4.4 4.4 0 0 1 12 7.5a4.4 4.4 0 0 1 8.5 1.7c0 3.6-3 6.8-8.5 10.8z";
export const flag = "M5.5 21V4h13l-3 4.5 3 4.5h-13";
export const megaphone = "M4 9.5h4l11-5v15l-11-5H4zM8 9.5v5l1.5 5.5";
