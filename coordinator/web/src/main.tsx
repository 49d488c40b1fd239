import { render } from "preact";
import "uplot/dist/uPlot.min.css";
import "./base.css";
import "./views.css";
import "./load.css";
import { App } from "./App";

render(<App />, document.body);
