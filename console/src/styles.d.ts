// Lets modules import their style sheets, which the bundler collects.

declare module "*.css";
