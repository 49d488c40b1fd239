/** Starts and stops real VMs. Each step checks in libvirt what the page has said. */
import { inBrowser } from "./browser.js";

await inBrowser(async ({ page, panel, open, screenshot, onPhone, act, step }) => {
  const dialog = page.getByRole("dialog");
  const sign = () => dialog.getByLabel("Your name").fill("ann");
  const row = (name) =>
    panel("VMs")
      .getByRole("row")
      .filter({ has: page.getByTitle(name, { exact: true }) });

  await open("VMs");
  await row("shop").getByText("stopped", { exact: true }).waitFor();
  await row("twin").getByText("definitions differ", { exact: true }).waitFor();
  await screenshot("stopped-vms");
  await onPhone("stopped-vms");
  await act("Migrate shop", /stopped, on h3|under way/, () => dialog.getByLabel("Host").selectOption("h3"));
  await row("shop").getByRole("link", { name: "h3" }).waitFor();
  await act("Start shop", /runs on h2|under way/, async () => {
    await dialog.getByLabel("Host").selectOption("h2");
    await sign();
  });

  for (const action of ["Shut down", "Force stop"]) {
    await page.getByRole("button", { name: `${action} shop` }).click();
    await onPhone("stop-asks");
    await dialog.getByRole("button", { name: "Cancel" }).click();
  }
  await act("Start twin", /runs on h1|under way/, async () => {
    await dialog.getByLabel("Use the definition from").fill("h2");
    await dialog.getByLabel("Host").selectOption("h1");
    await sign();
    await screenshot("choose-definition");
  });
  await open("Overview");
  await page.getByTitle(/^twin: 48 MiB, uses \d+ MiB/).waitFor({ state: "attached" });
  await screenshot("measured-load");
  await step("both run");

  await open("VMs");
  await act("Shut down shop", "h2", sign);
  await row("shop").getByText("stopped", { exact: true }).waitFor();
  await open("twin");
  await panel("VM twin").waitFor();
  await act("Force stop twin", "h1", sign);
  await panel("VM twin").getByRole("button", { name: "Start twin" }).waitFor();
  await screenshot("stopped-vm");
  await step("both are off");
});
