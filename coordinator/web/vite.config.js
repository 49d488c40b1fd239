import { readFileSync } from "node:fs";
import { defineConfig } from "vite";

/** The licences of the bundled libraries require their notices to ship with the bundle. */
const licences = {
  name: "licences",
  generateBundle() {
    const { dependencies } = JSON.parse(readFileSync("package.json", "utf8"));
    const texts = Object.keys(dependencies).map((name) => `${name}\n\n${readFileSync(`node_modules/${name}/LICENSE`)}`);
    this.emitFile({ type: "asset", fileName: "LICENSES.txt", source: texts.join("\n\n") });
  },
};

export default defineConfig({
  base: "./",
  plugins: [licences],
  server: { proxy: { "/v1": process.env.QF_COORDINATOR ?? "http://127.0.0.1:8080" } },
  build: {
    outDir: "../target/web/page",
    emptyOutDir: true,
    assetsInlineLimit: 0,
    // PageFiles.java serves exactly these names.
    rollupOptions: { output: { entryFileNames: "assets/[name].js", assetFileNames: "assets/[name][extname]" } },
  },
});
